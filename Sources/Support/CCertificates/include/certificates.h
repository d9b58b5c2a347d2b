// Makes and reads X.509 certificates. All texts end with a zero byte, and no function keeps any of its arguments.

#ifndef QUORUM_CERTIFICATES_H
#define QUORUM_CERTIFICATES_H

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

/// Describes one certificate of a PEM text.
///
/// `index` counts from 0. `description` receives lines, to be freed with `free`: the first and the last second of its validity, 1 for an
/// authority and 0 otherwise, the name, the issuer's name, and then each alternative name: URIs, host names and IP addresses.
///
/// Returns 1, 0 when the text has no more certificates, or -1 with the reason in `error`.
int quorum_certificate_read(const char *pem, size_t index, char **description, char *error);

/// Checks a member's certificate as the other members do, both when it dials and when it is dialled. The times are left out.
///
/// `chain` begins with the certificate; intermediate ones follow it. `authorities` are the certificates that the members trust.
///
/// Returns 1 when they accept it, 0 when none of the authorities issued it, or -1 with another reason in `error`.
int quorum_certificate_accepted(const char *chain, const char *authorities, char *error);

#endif
