// No security level of OpenSSL admits SHA-1 and refuses MD5. So the level is 0, and this file says which algorithms a path may use.
#include "quorum_openssl.h"

#include <openssl/x509v3.h>

enum { MINIMUM_CURVE_BITS = 224, MINIMUM_RSA_BITS = 512 };

static int has_admitted_signature(X509 *certificate) {
    int digest = NID_undef, algorithm = NID_undef;
    if (!X509_get_signature_info(certificate, &digest, &algorithm, NULL, NULL)) return 0;
    return algorithm == NID_ED25519 || digest == NID_sha1 || digest == NID_sha224 || digest == NID_sha256 || digest == NID_sha384
           || digest == NID_sha512;
}

static int has_admitted_key(const X509 *certificate) {
    const EVP_PKEY *key = X509_get0_pubkey(certificate);
    switch (key == NULL ? EVP_PKEY_NONE : EVP_PKEY_get_base_id(key)) {
    case EVP_PKEY_RSA:
    case EVP_PKEY_RSA_PSS: return EVP_PKEY_get_bits(key) >= MINIMUM_RSA_BITS;
    case EVP_PKEY_EC: return EVP_PKEY_get_bits(key) >= MINIMUM_CURVE_BITS;
    case EVP_PKEY_ED25519: return 1;
    default: return 0;
    }
}

static int check_algorithms(const STACK_OF(X509) *path) {
    for (int index = 0; index < sk_X509_num(path); index++) {
        X509 *one = sk_X509_value(path, index);
        if (!has_admitted_key(one)) return index == 0 ? X509_V_ERR_EE_KEY_TOO_SMALL : X509_V_ERR_CA_KEY_TOO_SMALL;
        // The last one is trusted because it is installed, not because of its signature.
        if (index + 1 < sk_X509_num(path) && !has_admitted_signature(one)) return X509_V_ERR_CA_MD_TOO_WEAK;
    }
    return X509_V_OK;
}

int quorum_openssl_verify(X509_STORE_CTX *check) {
    // Beside alternative names of any kind, the common name is only for people. So a CA's constraints on host names do not apply to it.
    if (X509_get_ext_by_NID(X509_STORE_CTX_get0_cert(check), NID_subject_alt_name, -1) >= 0) {
        X509_VERIFY_PARAM_set_hostflags(X509_STORE_CTX_get0_param(check), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
    }
    if (X509_verify_cert(check) == 1) {
        X509_STORE_CTX_set_error(check, check_algorithms(X509_STORE_CTX_get0_chain(check)));
    } else if (X509_STORE_CTX_get_error(check) == X509_V_OK) {
        X509_STORE_CTX_set_error(check, X509_V_ERR_UNSPECIFIED);
    }
    return X509_STORE_CTX_get_error(check);
}
