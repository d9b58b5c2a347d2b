#include "trust.h"

#include <stdlib.h>
#include <string.h>

enum { MAXIMUM_BUNDLE = 100000, WARNING_DAYS = 14 };

quorum_trust *quorum_trust_parse(const uint8_t *pem, size_t count) {
    quorum_openssl_begin();
    BIO *text = quorum_openssl_source(pem, count);
    quorum_trust *trust = text == NULL ? NULL : malloc(sizeof *trust);
    if (trust != NULL) *trust = (quorum_trust){X509_STORE_new(), sk_X509_new_null()};
    for (int block = 0; trust != NULL && trust->store != NULL && trust->certificates != NULL && block < MAXIMUM_BUNDLE; block++) {
        X509 *certificate = PEM_read_bio_X509_AUX(text, NULL, quorum_openssl_no_password, NULL);
        if (certificate == NULL && quorum_openssl_is_at_end()) break;
        if (certificate != NULL && X509_STORE_add_cert(trust->store, certificate) && sk_X509_push(trust->certificates, certificate)) continue;
        X509_free(certificate);
    }
    BIO_free(text);
    ERR_clear_error();
    if (trust == NULL || sk_X509_num(trust->certificates) > 0) return trust;
    quorum_trust_free(trust);
    return NULL;
}

void quorum_trust_free(quorum_trust *trust) {
    X509_STORE_free(trust->store);
    sk_X509_pop_free(trust->certificates, X509_free);
    free(trust);
}

int quorum_chain_digest(const uint8_t *der, size_t count, uint8_t *digest) {
    quorum_openssl_begin();
    return EVP_Digest(der, count, digest, NULL, EVP_sha256(), NULL);
}

quorum_chain *quorum_chain_parse(const uint8_t *der, size_t count) {
    quorum_openssl_begin();
    STACK_OF(X509) *chain = count == 0 ? NULL : sk_X509_new_null();
    for (const uint8_t *next = der; chain != NULL && next < der + count;) {
        X509 *certificate = d2i_X509(NULL, &next, der + count - next);
        if (certificate != NULL && sk_X509_push(chain, certificate)) continue;
        X509_free(certificate);
        sk_X509_pop_free(chain, X509_free);
        chain = NULL;
    }
    ERR_clear_error();
    return (quorum_chain *)chain;
}

void quorum_chain_free(quorum_chain *chain) { sk_X509_pop_free((STACK_OF(X509) *)chain, X509_free); }

int64_t quorum_chain_expiry(const quorum_chain *chain) { return quorum_openssl_earliest_expiry((const STACK_OF(X509) *)chain); }

quorum_term quorum_chain_term(const quorum_chain *chain, int count) {
    quorum_term term = {0};
    for (int index = 0; index < count; index++) {
        const X509 *one = sk_X509_value((const STACK_OF(X509) *)chain, index);
        int64_t start = 0, expiry = 0;
        quorum_openssl_seconds(X509_get0_notBefore(one), &start);
        quorum_openssl_seconds(X509_get0_notAfter(one), &expiry);
        int64_t warning_time = quorum_certificate_warning_time(start, expiry, WARNING_DAYS, index > 0);
        if (index == 0 || expiry < term.expiry) term.expiry = expiry;
        if (index == 0 || warning_time < term.warning_time) term = (quorum_term){term.expiry, warning_time, expiry};
    }
    return term;
}

int quorum_chain_names(const quorum_chain *chain, const char *host, int is_address, int accepts_common_name) {
    // To OpenSSL, a host with a leading dot stands for all its subdomains.
    if (host[0] == 0 || host[0] == '.') return 0;
    X509 *leaf = sk_X509_value((const STACK_OF(X509) *)chain, 0);
    unsigned flags = X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;
    if (!accepts_common_name || X509_get_ext_by_NID(leaf, NID_subject_alt_name, -1) >= 0) flags |= X509_CHECK_FLAG_NEVER_CHECK_SUBJECT;
    int result = is_address ? X509_check_ip_asc(leaf, host, 0) : X509_check_host(leaf, host, strlen(host), flags, NULL);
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
    for (int index = 0; index < sk_GENERAL_NAME_num(names); index++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, index);
        if (name->type == GEN_DNS) visit_string(name->d.dNSName, QUORUM_FIELD_DNS_NAME, visit, context);
    }
    GENERAL_NAMES_free(names);
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned count = 0;
    if (X509_digest(leaf, EVP_sha256(), digest, &count)) visit(context, QUORUM_FIELD_FINGERPRINT, "", digest, count);
    ERR_clear_error();
}
