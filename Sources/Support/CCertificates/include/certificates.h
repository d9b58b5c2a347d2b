// Makes and reads X.509 certificates. Texts without a count end with a zero byte, and no function keeps any of its arguments.

#ifndef QUORUM_CERTIFICATES_H
#define QUORUM_CERTIFICATES_H

#include "quorum_openssl.h"

#include <stddef.h>
#include <stdint.h>

/// Bytes of the buffer that a caller gives as `error`.
#define QUORUM_CERTIFICATE_ERROR_BYTES 512

/// Makes a certificate with a new private key (P-256).
///
/// - `common_name`: for people, at most 64 characters.
/// - `alternative_names`: as OpenSSL's configuration writes them, such as `URI:quorum://a/node/b,DNS:b.example`; may be empty.
/// - `purposes`: such as `serverAuth,clientAuth`; empty for an authority.
/// - `not_before`, `not_after`: seconds since 1970.
/// - `authority_certificate`, `authority_private_key`: PEM texts of the signer; empty for an authority, which signs itself.
/// - `certificate`, `key`: receive PEM texts, to be freed with `free`.
///
/// Returns 0, or -1 with the reason in `error`.
int quorum_certificate_make(const char *common_name, const char *alternative_names, const char *purposes, int64_t not_before,
                            int64_t not_after, const char *authority_certificate, const char *authority_private_key, char **certificate,
                            char **key, char *error);

enum {
    QUORUM_PART_DER,
    QUORUM_PART_SHA256,
    /// These three are numbers. Times are seconds since 1970.
    QUORUM_PART_NOT_BEFORE,
    QUORUM_PART_NOT_AFTER,
    QUORUM_PART_IS_AUTHORITY,
    /// Two common names, in UTF-8.
    QUORUM_PART_NAME,
    QUORUM_PART_ISSUER,
    /// Four kinds of alternative name, as text.
    QUORUM_PART_HOST,
    QUORUM_PART_EMAIL,
    QUORUM_PART_URI,
    QUORUM_PART_ADDRESS,
    /// Follows the parts of each certificate.
    QUORUM_PART_END,
};

typedef void (*quorum_part_visitor)(void *context, int part, int64_t number, const uint8_t *bytes, size_t count);

/// Visits the parts of all certificates in a PEM text. Returns 0, or -1 with the reason in `error`.
int quorum_certificate_read(const char *pem, size_t count, quorum_part_visitor visit, void *context, char *error);

/// Visits the alternative names of one certificate. A malformed one has none.
void quorum_certificate_names(const uint8_t *der, size_t count, quorum_part_visitor visit, void *context);

/// Checks a member's certificate as the other members do, both when it dials and when it is dialled. The times are left out.
///
/// `chain` begins with the certificate; intermediate ones follow it. `authorities` are the certificates that the members trust.
///
/// Returns 1 when they accept it, 0 when none of the authorities issued it, or -1 with another reason in `error`.
int quorum_certificate_accepted(const char *chain, const char *authorities, char *error);

#endif
