#include "quorum_openssl.h"

#include <limits.h>
#include <time.h>

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>

static void set_up(void) {
    // The machine's openssl.cnf could change verdicts, or disable all TLS. A cleanup at exit would free what other threads still use.
    OPENSSL_init_ssl(
        OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT | OPENSSL_INIT_LOAD_SSL_STRINGS | OPENSSL_INIT_LOAD_CRYPTO_STRINGS, NULL);
}

void quorum_openssl_begin(void) {
    static CRYPTO_ONCE once = CRYPTO_ONCE_STATIC_INIT;
    CRYPTO_THREAD_run_once(&once, set_up);
    ERR_clear_error();
}

BIO *quorum_openssl_source(const void *bytes, size_t count) {
    const char *text = bytes;
    BIO *source = count > INT_MAX ? NULL : BIO_new(BIO_s_mem());
    if (source == NULL) return NULL;
    BIO_set_mem_eof_return(source, 0);
    int is_blank = 1;
    for (size_t start = 0, end = 1; end <= count; end++) {
        char last = text[end - 1];
        is_blank = is_blank && (last == ' ' || last == '\t' || last == '\r' || last == '\n');
        if (last != '\n' && end < count) continue;
        if (!is_blank && BIO_write(source, text + start, (int)(end - start)) <= 0) {
            BIO_free(source);
            return NULL;
        }
        start = end;
        is_blank = 1;
    }
    return source;
}

int quorum_openssl_no_password(char *buffer, int size, int is_writing, void *context) {
    (void)buffer, (void)size, (void)is_writing, (void)context;
    return -1;
}

int quorum_openssl_is_at_end(void) {
    unsigned long error = ERR_peek_last_error();
    return ERR_GET_LIB(error) == ERR_LIB_PEM && ERR_GET_REASON(error) == PEM_R_NO_START_LINE;
}

STACK_OF(X509) *quorum_openssl_read_certificates(const void *pem, size_t count) {
    BIO *text = quorum_openssl_source(pem, count);
    STACK_OF(X509) *all = text == NULL ? NULL : sk_X509_new_null();
    while (all != NULL) {
        // As in SSL_CTX_use_certificate_chain_file, only the first may be a TRUSTED CERTIFICATE.
        X509 *next = (sk_X509_num(all) == 0 ? PEM_read_bio_X509_AUX : PEM_read_bio_X509)(text, NULL, quorum_openssl_no_password, NULL);
        if (next == NULL && quorum_openssl_is_at_end()) {
            ERR_clear_error();
            break;
        }
        if (next != NULL && sk_X509_push(all, next) > 0) continue;
        X509_free(next);
        sk_X509_pop_free(all, X509_free);
        all = NULL;
    }
    BIO_free(text);
    return all;
}

EVP_PKEY *quorum_openssl_read_key(const void *pem, size_t count) {
    BIO *text = quorum_openssl_source(pem, count);
    EVP_PKEY *key = text == NULL ? NULL : PEM_read_bio_PrivateKey(text, NULL, quorum_openssl_no_password, NULL);
    BIO_free(text);
    return key;
}

int quorum_openssl_seconds(const ASN1_TIME *time, int64_t *seconds) {
    struct tm parts;
    if (time == NULL || ASN1_TIME_to_tm(time, &parts) != 1) return 0;
    *seconds = timegm(&parts);
    return 1;
}

int64_t quorum_certificate_warning_time(int64_t not_before, int64_t not_after, int64_t usual_days, int is_authority) {
    int64_t lifetime = not_after > not_before ? not_after - not_before : 0;
    return not_after - (lifetime < 56 * 86400 ? lifetime / (is_authority ? 8 : 4) : usual_days * 86400);
}

int64_t quorum_openssl_earliest_expiry(const STACK_OF(X509) *certificates) {
    int64_t earliest = 0;
    for (int index = 0; index < sk_X509_num(certificates); index++) {
        int64_t expiry = 0;
        quorum_openssl_seconds(X509_get0_notAfter(sk_X509_value(certificates, index)), &expiry);
        if (index == 0 || expiry < earliest) earliest = expiry;
    }
    return earliest;
}
