#include "session.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <CNIOBoringSSL_sha.h>

/// Where the distributions keep their CA bundle.
static const char *const usual_files[] = {
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
};

enum { MAXIMUM_BUNDLE = 100000 };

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
