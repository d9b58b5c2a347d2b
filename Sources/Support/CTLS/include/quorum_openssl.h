// What all our C code on OpenSSL shares. The library's types are only declared, so that Swift need not import its headers.
#ifndef QUORUM_OPENSSL_H
#define QUORUM_OPENSSL_H

#if !__has_include(<openssl/ssl.h>)
#error "A library is missing. On Debian and Ubuntu: apt install libssl-dev"
#endif

#include <stddef.h>
#include <stdint.h>

struct asn1_string_st;
struct bio_st;
struct evp_pkey_st;
struct stack_st_X509;
struct x509_store_ctx_st;

/// Sets up the library once, and clears this thread's errors. Call it before any other function of OpenSSL.
void quorum_openssl_begin(void);

/// A source with a copy of this PEM text, or NULL. It has no blank lines, because OpenSSL takes what precedes one for a block's headers.
struct bio_st *quorum_openssl_source(const void *bytes, size_t count);

/// The password callback for all PEM. Without one, the library would ask at the terminal, and wait.
int quorum_openssl_no_password(char *buffer, int size, int is_writing, void *context);

/// Whether the last read of PEM failed only because the text has no further block.
int quorum_openssl_is_at_end(void);

/// All certificates of a PEM text, which may be none. NULL when one is damaged.
struct stack_st_X509 *quorum_openssl_read_certificates(const void *pem, size_t count);

/// NULL when the PEM text has no private key, or an encrypted one.
struct evp_pkey_st *quorum_openssl_read_key(const void *pem, size_t count);

/// Converts to seconds since 1970. Returns 0 for a malformed time.
int quorum_openssl_seconds(const struct asn1_string_st *time, int64_t *seconds);

/// In seconds since 1970; 0 without a certificate, or with a malformed time.
int64_t quorum_openssl_earliest_expiry(const struct stack_st_X509 *certificates);

/// When to warn of a certificate, in seconds since 1970: `usual_days` before it expires.
/// One that lasts under 56 days is renewed later than that, so it warns when a quarter of its lifetime is left.
/// Such a CA warns with an eighth left. Caddy renews its CA of seven days with a fifth left, and shows the old one for eight more hours.
int64_t quorum_certificate_warning_time(int64_t not_before, int64_t not_after, int64_t usual_days, int is_authority);

/// Use it instead of X509_verify_cert: it also refuses broken algorithms, such as MD5. Returns X509_V_OK or the error.
int quorum_openssl_verify(struct x509_store_ctx_st *check);

#endif
