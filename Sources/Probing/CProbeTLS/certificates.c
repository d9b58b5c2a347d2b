#include "session.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <CNIOBoringSSL_sha.h>
#include <CNIOBoringSSL_x509.h>
#include <CNIOBoringSSL_x509v3.h>

/// Where the distributions keep their CA bundle.
static const char *const usual_files[] = {
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
};

/// Bounds the signatures that a server can have us check.
enum { MAXIMUM_DEPTH = 16, MAXIMUM_BUNDLE = 100000 };

struct quorum_trust {
    X509_STORE *store;
    STACK_OF(X509) *certificates;
};

/// Skips malformed certificates, and frees the text.
static quorum_trust *read_trust(BIO *text) {
    quorum_trust *trust = text == NULL ? NULL : malloc(sizeof *trust);
    if (trust != NULL) *trust = (quorum_trust){X509_STORE_new(), sk_X509_new_null()};
    for (int block = 0; trust != NULL && trust->store != NULL && trust->certificates != NULL && block < MAXIMUM_BUNDLE; block++) {
        X509 *certificate = PEM_read_bio_X509_AUX(text, NULL, NULL, NULL);
        uint32_t error = ERR_peek_last_error();
        if (certificate == NULL && ERR_GET_LIB(error) == ERR_LIB_PEM && ERR_GET_REASON(error) == PEM_R_NO_START_LINE) break;
        if (certificate != NULL && X509_STORE_add_cert(trust->store, certificate) && sk_X509_push(trust->certificates, certificate)) continue;
        X509_free(certificate);
    }
    BIO_free(text);
    ERR_clear_error();
    if (trust == NULL || sk_X509_num(trust->certificates) > 0) return trust;
    quorum_trust_free(trust);
    return NULL;
}

quorum_trust *quorum_trust_parse(const uint8_t *pem, size_t count) { return read_trust(BIO_new_mem_buf(pem, (ossl_ssize_t)count)); }

quorum_trust *quorum_trust_read(const char *file) {
    if (file == NULL) file = getenv("SSL_CERT_FILE");
    if (file != NULL && file[0] == 0) file = NULL;
    for (size_t index = 0; file == NULL && index < sizeof usual_files / sizeof *usual_files; index++) {
        if (access(usual_files[index], R_OK) == 0) file = usual_files[index];
    }
    return file == NULL ? NULL : read_trust(BIO_new_file(file, "re"));
}

void quorum_trust_free(quorum_trust *trust) {
    X509_STORE_free(trust->store);
    sk_X509_pop_free(trust->certificates, X509_free);
    free(trust);
}

const quorum_chain *quorum_trust_certificates(const quorum_trust *trust) { return (const quorum_chain *)trust->certificates; }

void quorum_chain_digest(const quorum_session *session, uint8_t *digest) {
    const STACK_OF(CRYPTO_BUFFER) *shown = SSL_get0_peer_certificates(session->ssl);
    SHA256_CTX hash;
    SHA256_Init(&hash);
    for (size_t index = 0; index < sk_CRYPTO_BUFFER_num(shown); index++) {
        const CRYPTO_BUFFER *der = sk_CRYPTO_BUFFER_value(shown, index);
        size_t length = CRYPTO_BUFFER_len(der);
        SHA256_Update(&hash, &length, sizeof length);
        SHA256_Update(&hash, CRYPTO_BUFFER_data(der), length);
    }
    SHA256_Final(digest, &hash);
}

quorum_chain *quorum_chain_parse(const quorum_session *session) {
    const STACK_OF(CRYPTO_BUFFER) *shown = SSL_get0_peer_certificates(session->ssl);
    STACK_OF(X509) *chain = sk_CRYPTO_BUFFER_num(shown) == 0 ? NULL : sk_X509_new_null();
    for (size_t index = 0; chain != NULL && index < sk_CRYPTO_BUFFER_num(shown); index++) {
        X509 *certificate = X509_parse_from_buffer(sk_CRYPTO_BUFFER_value(shown, index));
        if (certificate != NULL && sk_X509_push(chain, certificate)) continue;
        X509_free(certificate);
        sk_X509_pop_free(chain, X509_free);
        chain = NULL;
    }
    ERR_clear_error();
    return (quorum_chain *)chain;
}

void quorum_chain_free(quorum_chain *chain) { sk_X509_pop_free((STACK_OF(X509) *)chain, X509_free); }

int64_t quorum_chain_expiry(const quorum_chain *chain) {
    const STACK_OF(X509) *certificates = (const STACK_OF(X509) *)chain;
    int64_t earliest = 0;
    for (size_t index = 0; index < sk_X509_num(certificates); index++) {
        int64_t expiry = 0;
        ASN1_TIME_to_posix(X509_get0_notAfter(sk_X509_value(certificates, index)), &expiry);
        if (index == 0 || expiry < earliest) earliest = expiry;
    }
    return earliest;
}

int64_t quorum_chain_leaf_expiry(const quorum_chain *chain) {
    int64_t expiry = 0;
    ASN1_TIME_to_posix(X509_get0_notAfter(sk_X509_value((const STACK_OF(X509) *)chain, 0)), &expiry);
    return expiry;
}

/// BoringSSL takes a trusted CA as it is. Go and OpenSSL also hold it to its purpose and path length.
static int is_within_root_limits(STACK_OF(X509) *path) {
    long count = (long)sk_X509_num(path);
    X509 *root = sk_X509_value(path, (size_t)count - 1);
    long length = X509_get_pathlen(root);
    return count == 1 || (X509_check_purpose(root, X509_PURPOSE_SSL_SERVER, 1) == 1 && (length < 0 || length >= count - 2));
}

/// Returns X509_V_OK or an error. `roots` replace those of the store, unless they are NULL.
static int verify(X509 *leaf, STACK_OF(X509) *others, X509_STORE *store, STACK_OF(X509) *roots, int limits_root, int64_t *expiry) {
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    int error = X509_V_ERR_OUT_OF_MEM;
    if (check != NULL && X509_STORE_CTX_init(check, store, leaf, others) && X509_STORE_CTX_set_default(check, "ssl_server")) {
        if (roots != NULL) X509_STORE_CTX_set0_trusted_stack(check, roots);
        X509_VERIFY_PARAM *parameters = X509_STORE_CTX_get0_param(check);
        // An installed certificate is trusted also when it is not at the end of its chain, as in curl and Go.
        X509_VERIFY_PARAM_set_flags(parameters, X509_V_FLAG_PARTIAL_CHAIN);
        X509_VERIFY_PARAM_set_depth(parameters, MAXIMUM_DEPTH);
        if (X509_verify_cert(check) == 1 && (!limits_root || is_within_root_limits(X509_STORE_CTX_get0_chain(check)))) {
            error = X509_V_OK;
            *expiry = quorum_chain_expiry((const quorum_chain *)X509_STORE_CTX_get0_chain(check));
        } else {
            error = X509_STORE_CTX_get_error(check) == X509_V_OK ? X509_V_ERR_INVALID_CA : X509_STORE_CTX_get_error(check);
        }
    }
    X509_STORE_CTX_free(check);
    return error;
}

/// Those that are valid now. They stay the property of `certificates`.
static STACK_OF(X509) *current(const STACK_OF(X509) *certificates) {
    STACK_OF(X509) *valid = sk_X509_new_null();
    for (size_t index = 0; valid != NULL && index < sk_X509_num(certificates); index++) {
        X509 *one = sk_X509_value(certificates, index);
        if (X509_cmp_current_time(X509_get0_notBefore(one)) < 0 && X509_cmp_current_time(X509_get0_notAfter(one)) > 0) sk_X509_push(valid, one);
    }
    return valid;
}

const char *quorum_chain_verify(quorum_chain *chain, quorum_trust *trust, int limits_root, int64_t *expiry) {
    STACK_OF(X509) *sent = (STACK_OF(X509) *)chain;
    int error = verify(sk_X509_value(sent, 0), sent, trust->store, NULL, limits_root, expiry);
    // BoringSSL takes the first issuer that fits, also one that has expired. PathSearch cannot read every kind of certificate.
    if (error == X509_V_ERR_CERT_HAS_EXPIRED || error == X509_V_ERR_CERT_NOT_YET_VALID) {
        STACK_OF(X509) *others = current(sent), *roots = current(trust->certificates);
        int again = roots == NULL ? error : verify(sk_X509_value(sent, 0), others, trust->store, roots, 1, expiry);
        if (again == X509_V_OK || again == X509_V_ERR_UNSUPPORTED_CONSTRAINT_TYPE || again == X509_V_ERR_PERMITTED_VIOLATION) error = again;
        sk_X509_free(others);
        sk_X509_free(roots);
    }
    ERR_clear_error();
    // BoringSSL says so of every constraint on addresses. The text is shown only when PathSearch refuses the chain too.
    if (error == X509_V_ERR_UNSUPPORTED_CONSTRAINT_TYPE) return "it is outside a CA's name constraints, or they are not supported";
    return error == X509_V_OK ? NULL : X509_verify_cert_error_string(error);
}

int quorum_chain_names(const quorum_chain *chain, const char *host, int is_address, int accepts_common_name) {
    const X509 *leaf = sk_X509_value((const STACK_OF(X509) *)chain, 0);
    unsigned flags = accepts_common_name ? 0 : X509_CHECK_FLAG_NEVER_CHECK_SUBJECT;
    int result = host[0] == 0 ? 0 : is_address ? X509_check_ip_asc(leaf, host, 0) : X509_check_host(leaf, host, strlen(host), flags, NULL);
    ERR_clear_error();
    return result == 1;
}

static void visit_name(const X509_NAME *name, int field, quorum_field_visitor visit, void *context) {
    for (int index = 0; index < X509_NAME_entry_count(name); index++) {
        const X509_NAME_ENTRY *entry = X509_NAME_get_entry(name, index);
        char oid[80];
        uint8_t *text = NULL;
        int count = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(entry));
        if (count >= 0 && OBJ_obj2txt(oid, sizeof oid, X509_NAME_ENTRY_get_object(entry), 1) > 0) {
            visit(context, field, oid, text, (size_t)count);
        }
        OPENSSL_free(text);
    }
}

static void visit_string(const ASN1_STRING *string, int field, quorum_field_visitor visit, void *context) {
    visit(context, field, "", ASN1_STRING_get0_data(string), (size_t)ASN1_STRING_length(string));
}

void quorum_chain_visit_leaf(const quorum_chain *chain, quorum_field_visitor visit, void *context) {
    const X509 *leaf = sk_X509_value((const STACK_OF(X509) *)chain, 0);
    visit_name(X509_get_subject_name(leaf), QUORUM_FIELD_SUBJECT, visit, context);
    visit_name(X509_get_issuer_name(leaf), QUORUM_FIELD_ISSUER, visit, context);
    visit_string(X509_get0_serialNumber(leaf), QUORUM_FIELD_SERIAL, visit, context);
    GENERAL_NAMES *names = X509_get_ext_d2i(leaf, NID_subject_alt_name, NULL, NULL);
    for (size_t index = 0; index < sk_GENERAL_NAME_num(names); index++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, index);
        if (name->type == GEN_DNS) visit_string(name->d.dNSName, QUORUM_FIELD_DNS_NAME, visit, context);
    }
    GENERAL_NAMES_free(names);
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned count = 0;
    if (X509_digest(leaf, EVP_sha256(), digest, &count)) visit(context, QUORUM_FIELD_FINGERPRINT, "", digest, count);
    ERR_clear_error();
}

void quorum_chain_visit_all(const quorum_chain *chain, quorum_field_visitor visit, void *context) {
    const STACK_OF(X509) *certificates = (const STACK_OF(X509) *)chain;
    for (size_t index = 0; index < sk_X509_num(certificates); index++) {
        X509 *certificate = sk_X509_value(certificates, index);
        uint8_t *der = NULL;
        int count = X509_check_trust(certificate, X509_TRUST_SSL_SERVER, 0) == X509_TRUST_REJECTED ? 0 : i2d_X509(certificate, &der);
        if (count > 0) visit(context, QUORUM_FIELD_DER, "", der, (size_t)count);
        OPENSSL_free(der);
    }
    ERR_clear_error();
}
