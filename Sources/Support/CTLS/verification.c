// What a path must meet beyond OpenSSL's own checks. No security level admits SHA-1 and refuses MD5, so the algorithms are listed here.
#include "quorum_openssl.h"

#include <string.h>
#include <strings.h>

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

/// Whether the name is a wildcard for one of the subtrees, as *.lab.test is for db.lab.test. OpenSSL takes the star literally.
static int covers_subtree(const ASN1_STRING *name, const STACK_OF(GENERAL_SUBTREE) *subtrees) {
    const char *pattern = (const char *)ASN1_STRING_get0_data(name);
    int count = ASN1_STRING_length(name) - 1;
    if (count < 1 || pattern[0] != '*' || pattern[1] != '.') return 0;
    for (int index = 0; index < sk_GENERAL_SUBTREE_num(subtrees); index++) {
        const GENERAL_NAME *base = sk_GENERAL_SUBTREE_value(subtrees, index)->base;
        int label = base->type == GEN_DNS ? ASN1_STRING_length(base->d.dNSName) - count : 0;
        if (label <= 0) continue;
        const char *host = (const char *)ASN1_STRING_get0_data(base->d.dNSName);
        if (memchr(host, '.', (size_t)label) == NULL && strncasecmp(host + label, pattern + 1, (size_t)count) == 0) return 1;
    }
    return 0;
}

static int has_excluded_wildcard(const X509 *certificate, const NAME_CONSTRAINTS *constraints) {
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    int is_found = 0;
    for (int index = 0; !is_found && index < sk_GENERAL_NAME_num(names); index++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, index);
        is_found = name->type == GEN_DNS && covers_subtree(name->d.dNSName, constraints->excludedSubtrees);
    }
    GENERAL_NAMES_free(names);
    return is_found;
}

static int check_wildcards(const STACK_OF(X509) *path) {
    int is_found = 0;
    for (int ca = 1; !is_found && ca < sk_X509_num(path); ca++) {
        NAME_CONSTRAINTS *constraints = X509_get_ext_d2i(sk_X509_value(path, ca), NID_name_constraints, NULL, NULL);
        for (int below = 0; constraints != NULL && !is_found && below < ca; below++) {
            is_found = has_excluded_wildcard(sk_X509_value(path, below), constraints);
        }
        NAME_CONSTRAINTS_free(constraints);
    }
    return is_found ? X509_V_ERR_EXCLUDED_VIOLATION : X509_V_OK;
}

int quorum_openssl_verify(X509_STORE_CTX *check) {
    // Beside alternative names of any kind, the common name is only for people. So a CA's constraints on host names do not apply to it.
    if (X509_get_ext_by_NID(X509_STORE_CTX_get0_cert(check), NID_subject_alt_name, -1) >= 0) {
        X509_VERIFY_PARAM_set_hostflags(X509_STORE_CTX_get0_param(check), X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
    }
    // A CA may demand that the path has a policy. OpenSSL ignores that unless it is told which policies will do.
    X509_STORE_CTX_set_flags(check, X509_V_FLAG_POLICY_CHECK);
    if (X509_VERIFY_PARAM_add0_policy(X509_STORE_CTX_get0_param(check), OBJ_nid2obj(NID_any_policy)) && X509_verify_cert(check) == 1) {
        const STACK_OF(X509) *path = X509_STORE_CTX_get0_chain(check);
        int error = check_algorithms(path);
        X509_STORE_CTX_set_error(check, error == X509_V_OK ? check_wildcards(path) : error);
    } else if (X509_STORE_CTX_get_error(check) == X509_V_OK) {
        X509_STORE_CTX_set_error(check, X509_V_ERR_UNSPECIFIED);
    }
    return X509_STORE_CTX_get_error(check);
}
