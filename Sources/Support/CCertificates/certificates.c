#include "certificates.h"
#include "quorum_openssl.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

/// Writes the reason of a failure, with the library's own words behind it.
static void explain(char *error, const char *what) {
    unsigned long code = ERR_get_error();
    const char *reason = code == 0 ? NULL : ERR_reason_error_string(code);
    snprintf(error, QUORUM_CERTIFICATE_ERROR_BYTES, "%s%s%s", what, reason == NULL ? "" : ": ", reason == NULL ? "" : reason);
    ERR_clear_error();
}

static X509 *certificate_from_pem(const char *pem) {
    BIO *input = quorum_openssl_source(pem, strlen(pem));
    X509 *certificate = input == NULL ? NULL : PEM_read_bio_X509(input, NULL, quorum_openssl_no_password, NULL);
    BIO_free(input);
    return certificate;
}

static int set_serial_number(X509 *certificate) {
    BIGNUM *number = BN_new();
    ASN1_INTEGER *serial = NULL;
    int set = number != NULL && BN_rand(number, 127, 0, 0) == 1 && (serial = BN_to_ASN1_INTEGER(number, NULL)) != NULL &&
              X509_set_serialNumber(certificate, serial) == 1;
    ASN1_INTEGER_free(serial);
    BN_free(number);
    return set;
}

static int set_names(X509 *certificate, const char *common_name, X509 *issuer) {
    X509_NAME *subject = X509_get_subject_name(certificate);
    return X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_UTF8, (const unsigned char *)common_name, -1, -1, 0) == 1 &&
           X509_set_issuer_name(certificate, X509_get_subject_name(issuer)) == 1;
}

static int set_times(X509 *certificate, int64_t not_before, int64_t not_after) {
    return ASN1_TIME_set(X509_getm_notBefore(certificate), (time_t)not_before) != NULL &&
           ASN1_TIME_set(X509_getm_notAfter(certificate), (time_t)not_after) != NULL;
}

/// Adds an extension, unless there is no value for it.
static int add(X509 *certificate, X509 *issuer, int kind, const char *value) {
    if (value[0] == 0) return 1;
    X509V3_CTX context;
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_nconf_nid(NULL, &context, kind, value);
    int added = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return added;
}

static int add_extensions(X509 *certificate, X509 *issuer, const char *alternative_names, const char *purposes) {
    int is_authority = certificate == issuer;
    return add(certificate, issuer, NID_basic_constraints, is_authority ? "critical,CA:TRUE,pathlen:0" : "critical,CA:FALSE") &&
           add(certificate, issuer, NID_key_usage, is_authority ? "critical,keyCertSign,cRLSign" : "critical,digitalSignature") &&
           add(certificate, issuer, NID_ext_key_usage, purposes) &&
           add(certificate, issuer, NID_subject_key_identifier, "hash") &&
           add(certificate, issuer, NID_authority_key_identifier, "keyid:always") &&
           add(certificate, issuer, NID_subject_alt_name, alternative_names);
}

/// A copy of what was written to memory, with a zero byte behind it.
static char *text_of(BIO *output) {
    char *data = NULL;
    long count = BIO_get_mem_data(output, &data);
    char *text = count < 0 ? NULL : malloc((size_t)count + 1);
    if (text == NULL) return NULL;
    memcpy(text, data, (size_t)count);
    text[count] = 0;
    return text;
}

static char *pem_of_certificate(X509 *certificate) {
    BIO *output = BIO_new(BIO_s_mem());
    char *text = output != NULL && PEM_write_bio_X509(output, certificate) == 1 ? text_of(output) : NULL;
    BIO_free(output);
    return text;
}

static char *pem_of_key(EVP_PKEY *key) {
    BIO *output = BIO_new(BIO_s_mem());
    char *text = output != NULL && PEM_write_bio_PrivateKey(output, key, NULL, NULL, 0, NULL, NULL) == 1 ? text_of(output) : NULL;
    BIO_free(output);
    return text;
}

int quorum_certificate_make(const char *common_name, const char *alternative_names, const char *purposes, int64_t not_before,
                            int64_t not_after, const char *authority_certificate, const char *authority_private_key, char **certificate,
                            char **key, char *error) {
    int result = -1;
    X509 *made = NULL, *authority = NULL;
    EVP_PKEY *own_key = NULL, *authority_key = NULL;
    *certificate = NULL;
    *key = NULL;
    quorum_openssl_begin();

    if (authority_certificate[0] != 0) {
        if ((authority = certificate_from_pem(authority_certificate)) == NULL) {
            explain(error, "the CA's certificate cannot be read");
            goto end;
        }
        if ((authority_key = quorum_openssl_read_key(authority_private_key, strlen(authority_private_key))) == NULL) {
            explain(error, "the CA's key cannot be read");
            goto end;
        }
        if ((X509_get_extension_flags(authority) & EXFLAG_CA) == 0) {
            explain(error, "the certificate is not a CA certificate");
            goto end;
        }
        if (X509_check_private_key(authority, authority_key) != 1) {
            ERR_clear_error();
            explain(error, "the CA's key does not belong to its certificate");
            goto end;
        }
    }

    own_key = EVP_EC_gen("P-256");
    made = X509_new();
    X509 *issuer = authority == NULL ? made : authority;
    EVP_PKEY *signer = authority == NULL ? own_key : authority_key;
    if (own_key == NULL || made == NULL || X509_set_version(made, 2) != 1 || !set_serial_number(made) ||
        !set_names(made, common_name, issuer) || !set_times(made, not_before, not_after) || X509_set_pubkey(made, own_key) != 1 ||
        !add_extensions(made, issuer, alternative_names, purposes) || X509_sign(made, signer, EVP_sha256()) == 0) {
        explain(error, "the certificate cannot be made");
        goto end;
    }
    *certificate = pem_of_certificate(made);
    *key = pem_of_key(own_key);
    if (*certificate == NULL || *key == NULL) {
        free(*certificate);
        free(*key);
        *certificate = *key = NULL;
        explain(error, "the certificate cannot be written");
        goto end;
    }
    result = 0;

end:
    X509_free(made);
    X509_free(authority);
    EVP_PKEY_free(own_key);
    EVP_PKEY_free(authority_key);
    return result;
}

static void visit_common_name(const X509_NAME *name, int part, quorum_part_visitor visit, void *context) {
    unsigned char *text = NULL;
    int position = X509_NAME_get_index_by_NID(name, NID_commonName, -1);
    int count = position < 0 ? 0 : ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(name, position)));
    if (count > 0) visit(context, part, 0, text, (size_t)count);
    OPENSSL_free(text);
}

static void visit_alternative_names(const X509 *certificate, quorum_part_visitor visit, void *context) {
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    for (int at = 0; at < sk_GENERAL_NAME_num(names); at++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, at);
        if (name->type == GEN_URI || name->type == GEN_DNS || name->type == GEN_EMAIL) {
            int part = name->type == GEN_URI ? QUORUM_PART_URI : name->type == GEN_DNS ? QUORUM_PART_HOST : QUORUM_PART_EMAIL;
            visit(context, part, 0, ASN1_STRING_get0_data(name->d.ia5), (size_t)ASN1_STRING_length(name->d.ia5));
        } else if (name->type == GEN_IPADD) {
            char text[INET6_ADDRSTRLEN] = "";
            int length = ASN1_STRING_length(name->d.ip);
            int family = length == 4 ? AF_INET : AF_INET6;
            if ((length == 4 || length == 16) && inet_ntop(family, ASN1_STRING_get0_data(name->d.ip), text, sizeof text) != NULL)
                visit(context, QUORUM_PART_ADDRESS, 0, (const uint8_t *)text, strlen(text));
        }
    }
    GENERAL_NAMES_free(names);
}

/// Returns 0 when it is damaged.
static int visit_certificate(X509 *certificate, quorum_part_visitor visit, void *context) {
    int64_t not_before = 0, not_after = 0;
    if (!quorum_openssl_seconds(X509_get0_notBefore(certificate), &not_before)) return 0;
    if (!quorum_openssl_seconds(X509_get0_notAfter(certificate), &not_after)) return 0;
    uint8_t *der = NULL;
    int count = i2d_X509(certificate, &der);
    if (count <= 0) return 0;
    visit(context, QUORUM_PART_DER, 0, der, (size_t)count);
    OPENSSL_free(der);
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned digest_count = 0;
    if (!X509_digest(certificate, EVP_sha256(), digest, &digest_count)) return 0;
    visit(context, QUORUM_PART_SHA256, 0, digest, digest_count);
    visit(context, QUORUM_PART_NOT_BEFORE, not_before, NULL, 0);
    visit(context, QUORUM_PART_NOT_AFTER, not_after, NULL, 0);
    visit(context, QUORUM_PART_IS_AUTHORITY, (X509_get_extension_flags(certificate) & EXFLAG_CA) != 0, NULL, 0);
    visit_common_name(X509_get_subject_name(certificate), QUORUM_PART_NAME, visit, context);
    visit_common_name(X509_get_issuer_name(certificate), QUORUM_PART_ISSUER, visit, context);
    visit_alternative_names(certificate, visit, context);
    visit(context, QUORUM_PART_END, 0, NULL, 0);
    return 1;
}

int quorum_certificate_read(const char *pem, size_t count, quorum_part_visitor visit, void *context, char *error) {
    quorum_openssl_begin();
    STACK_OF(X509) *all = quorum_openssl_read_certificates(pem, count);
    int is_sound = all != NULL;
    for (int at = 0; is_sound && at < sk_X509_num(all); at++) is_sound = visit_certificate(sk_X509_value(all, at), visit, context);
    sk_X509_pop_free(all, X509_free);
    if (is_sound) return 0;
    explain(error, "the certificate is damaged");
    return -1;
}

void quorum_certificate_names(const uint8_t *der, size_t count, quorum_part_visitor visit, void *context) {
    quorum_openssl_begin();
    X509 *certificate = count == 0 ? NULL : d2i_X509(NULL, &der, (long)count);
    if (certificate != NULL) visit_alternative_names(certificate, visit, context);
    X509_free(certificate);
}

/// The result of one check: `X509_V_OK`, or why the certificate is refused.
static int verify(X509_STORE *authorities, X509 *certificate, STACK_OF(X509) *intermediates, int purpose) {
    X509_STORE_CTX *context = X509_STORE_CTX_new();
    int result = X509_V_ERR_UNSPECIFIED;
    if (context != NULL && X509_STORE_CTX_init(context, authorities, certificate, intermediates) == 1 &&
        X509_STORE_CTX_set_purpose(context, purpose) == 1) {
        X509_STORE_CTX_set_flags(context, X509_V_FLAG_NO_CHECK_TIME | X509_V_FLAG_TRUSTED_FIRST);
        result = quorum_openssl_verify(context);
    }
    X509_STORE_CTX_free(context);
    return result;
}

int quorum_certificate_accepted(const char *chain, const char *authorities, char *error) {
    quorum_openssl_begin();
    int result = X509_V_ERR_UNSPECIFIED;
    X509_STORE *store = X509_STORE_new();
    STACK_OF(X509) *trusted = quorum_openssl_read_certificates(authorities, strlen(authorities));
    STACK_OF(X509) *intermediates = quorum_openssl_read_certificates(chain, strlen(chain));
    X509 *certificate = sk_X509_shift(intermediates);
    if (store != NULL && certificate != NULL) {
        for (int at = 0; at < sk_X509_num(trusted); at++) X509_STORE_add_cert(store, sk_X509_value(trusted, at));
        result = verify(store, certificate, intermediates, X509_PURPOSE_SSL_CLIENT);
        if (result == X509_V_OK) result = verify(store, certificate, intermediates, X509_PURPOSE_SSL_SERVER);
    }
    X509_free(certificate);
    sk_X509_pop_free(intermediates, X509_free);
    sk_X509_pop_free(trusted, X509_free);
    X509_STORE_free(store);
    ERR_clear_error();

    switch (result) {
    case X509_V_OK: return 1;
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE: return 0;
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
        explain(error, "the CA file has only an intermediate CA. Add the root CA to that file");
        return -1;
    case X509_V_ERR_INVALID_PURPOSE: explain(error, "its extended key usage must allow serverAuth and clientAuth"); return -1;
    default: explain(error, X509_verify_cert_error_string(result)); return -1;
    }
}
