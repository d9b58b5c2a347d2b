// Which paths lead from a server's certificate to a trusted CA. The reference is Go's crypto/x509.
#include "trust.h"

#include <string.h>

/// These bound the signatures that a server can have us check.
enum { MAXIMUM_DEPTH = 16, MAXIMUM_CANDIDATES = 100 };

/// As Go has it: visible ASCII, and no empty label but the first.
static int is_well_formed(const ASN1_STRING *name) {
    const uint8_t *text = ASN1_STRING_get0_data(name);
    for (int index = 0, count = ASN1_STRING_length(name); index < count; index++) {
        if (text[index] <= ' ' || text[index] > '~' || (text[index] == '.' && (index + 1 == count || text[index + 1] == '.'))) return 0;
    }
    return 1;
}

/// A subtree of addresses is a network followed by its mask.
static int are_well_formed(const STACK_OF(GENERAL_SUBTREE) *subtrees) {
    for (int index = 0; index < sk_GENERAL_SUBTREE_num(subtrees); index++) {
        const GENERAL_NAME *base = sk_GENERAL_SUBTREE_value(subtrees, index)->base;
        if (base->type == GEN_DNS && !is_well_formed(base->d.dNSName)) return 0;
        if (base->type == GEN_IPADD && ASN1_STRING_length(base->d.iPAddress) != 8 && ASN1_STRING_length(base->d.iPAddress) != 32) return 0;
    }
    return 1;
}

static int check_constraints(X509 *certificate, X509 *ca, int is_leaf) {
    NAME_CONSTRAINTS *constraints = X509_get_ext_d2i(ca, NID_name_constraints, NULL, NULL);
    if (constraints == NULL) return X509_V_OK;
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    // Such a leaf has only its common name, which escapes OpenSSL's check when it is a wildcard or a single label.
    int error = is_leaf && names == NULL ? X509_V_ERR_UNSUPPORTED_NAME_SYNTAX : X509_V_OK;
    for (int index = 0; index < sk_GENERAL_NAME_num(names); index++) {
        const GENERAL_NAME *name = sk_GENERAL_NAME_value(names, index);
        if (name->type != GEN_DNS) continue;
        if (!is_well_formed(name->d.dNSName)) error = X509_V_ERR_UNSUPPORTED_NAME_SYNTAX;
    }
    if (!are_well_formed(constraints->permittedSubtrees) || !are_well_formed(constraints->excludedSubtrees)) {
        error = X509_V_ERR_UNSUPPORTED_CONSTRAINT_SYNTAX;
    }
    if (error == X509_V_OK) error = NAME_CONSTRAINTS_check(certificate, constraints);
    GENERAL_NAMES_free(names);
    NAME_CONSTRAINTS_free(constraints);
    return error;
}

/// Holds each certificate to its extensions. OpenSSL makes exceptions, such as for a trusted one.
static int check_extensions(const STACK_OF(X509) *path) {
    for (int index = 0; index < sk_X509_num(path); index++) {
        X509 *one = sk_X509_value(path, index);
        uint32_t flags = X509_get_extension_flags(one);
        if (flags & EXFLAG_CRITICAL) return X509_V_ERR_UNHANDLED_CRITICAL_EXTENSION;
        if (!(X509_get_extended_key_usage(one) & (XKU_SSL_SERVER | XKU_ANYEKU))) return X509_V_ERR_INVALID_PURPOSE;
        if (index == 0) continue;
        int is_ca = (flags & EXFLAG_CA) || ((flags & EXFLAG_V1) && index + 1 == sk_X509_num(path));
        if (!is_ca || !(X509_get_key_usage(one) & X509v3_KU_KEY_CERT_SIGN)) return X509_V_ERR_INVALID_CA;
        // Unlike RFC 5280, Go exempts no self-issued CA from these two.
        if (X509_get_pathlen(one) >= 0 && X509_get_pathlen(one) < index - 1) return X509_V_ERR_PATH_LENGTH_EXCEEDED;
        for (int below = 0; below < index; below++) {
            int error = check_constraints(sk_X509_value(path, below), one, below == 0);
            if (error != X509_V_OK) return error;
        }
    }
    return X509_V_OK;
}

/// Early releases of OpenSSL 3.0 say why they have passed an issuer over, such as a CA that was renewed with another serial number.
static int is_missing_issuer(int error) {
    return error == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY || error == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT
           || error == X509_V_ERR_AKID_ISSUER_SERIAL_MISMATCH || error == X509_V_ERR_AKID_SKID_MISMATCH
           || error == X509_V_ERR_SIGNATURE_ALGORITHM_MISMATCH;
}

/// Lets OpenSSL go on where it lacks a feature.
static int overrule(int is_fine, X509_STORE_CTX *check) {
    int error = X509_STORE_CTX_get_error(check);
    const STACK_OF(X509) *given = X509_STORE_CTX_get_app_data(check);
    if (is_fine) return 1;
    if (error == X509_V_ERR_INVALID_PURPOSE) return (X509_get_extended_key_usage(X509_STORE_CTX_get_current_cert(check)) & XKU_ANYEKU) != 0;
    STACK_OF(X509) *path = X509_STORE_CTX_get0_chain(check);
    if (given == NULL || !is_missing_issuer(error) || sk_X509_num(path) != 1) return 0;
    // There is no other way to hand it a path. It then checks the signatures, times and names of all of it.
    for (int index = 1; index < sk_X509_num(given); index++) {
        if (!sk_X509_push(path, sk_X509_value(given, index))) return 0;
        X509_up_ref(sk_X509_value(given, index));
    }
    return 1;
}

/// Returns an error, or X509_V_OK and raises `term` to that of the path.
///
/// OpenSSL builds one path from `others` to `roots`, or to the store when they are NULL. When it finds no issuer, it takes `given`.
static int verify(X509 *leaf, STACK_OF(X509) *others, X509_STORE *store, STACK_OF(X509) *roots, STACK_OF(X509) *given, quorum_term *term) {
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    int error = X509_V_ERR_OUT_OF_MEM;
    if (check != NULL && X509_STORE_CTX_init(check, store, leaf, others) && X509_STORE_CTX_set_default(check, "ssl_server")
        && X509_STORE_CTX_set_app_data(check, given)) {
        if (roots != NULL) X509_STORE_CTX_set0_trusted_stack(check, roots);
        X509_STORE_CTX_set_verify_cb(check, overrule);
        // An installed certificate is trusted also when it is not at the end of its chain, as in curl and Go.
        X509_STORE_CTX_set_flags(check, X509_V_FLAG_PARTIAL_CHAIN);
        X509_STORE_CTX_set_depth(check, MAXIMUM_DEPTH);
        error = quorum_openssl_verify(check);
        if (error == X509_V_OK) error = check_extensions(X509_STORE_CTX_get0_chain(check));
    }
    if (error == X509_V_OK) {
        const STACK_OF(X509) *path = X509_STORE_CTX_get0_chain(check);
        quorum_term own = quorum_chain_term((const quorum_chain *)path, sk_X509_num(path));
        if (own.expiry > term->expiry || (own.expiry == term->expiry && own.warning_time > term->warning_time)) *term = own;
    }
    X509_STORE_CTX_free(check);
    return error;
}

const char *quorum_chain_verify(quorum_chain *chain, quorum_trust *trust, quorum_term *term) {
    STACK_OF(X509) *sent = (STACK_OF(X509) *)chain;
    *term = (quorum_term){0};
    int error = verify(sk_X509_value(sent, 0), sent, trust->store, NULL, NULL, term);
    ERR_clear_error();
    return error == X509_V_OK ? NULL : X509_verify_cert_error_string(error);
}

/// The stacks own no certificate.
typedef struct {
    const STACK_OF(X509) *sent;
    quorum_trust *trust;
    STACK_OF(X509) *path, *roots;
    int candidates;
    quorum_term term;
} path_search;

/// The path ends in `root`, which is trusted.
static void try_path(path_search *search, X509 *root) {
    X509 *leaf = sk_X509_value(search->path, 0);
    if (X509_check_trust(root, X509_TRUST_SSL_SERVER, 0) == X509_TRUST_REJECTED || !sk_X509_push(search->roots, root)) return;
    int error = verify(leaf, search->path, search->trust->store, search->roots, NULL, &search->term);
    sk_X509_zero(search->roots);
    // OpenSSL goes by names and key identifiers, so it loses the path where a certificate has the name of its issuer.
    if (is_missing_issuer(error) || error == X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN || error == X509_V_ERR_CERT_SIGNATURE_FAILURE) {
        verify(leaf, NULL, search->trust->store, search->roots, search->path, &search->term);
    }
}

static int has_same_names(const X509 *one, const X509 *other) {
    int first = X509_get_ext_by_NID(one, NID_subject_alt_name, -1), second = X509_get_ext_by_NID(other, NID_subject_alt_name, -1);
    if (X509_subject_name_cmp(one, other) != 0) return 0;
    if (first < 0 || second < 0) return first == second;
    return ASN1_STRING_cmp(X509_EXTENSION_get_data(X509_get_ext(one, first)), X509_EXTENSION_get_data(X509_get_ext(other, second))) == 0;
}

/// Whether it has signed the path's last certificate, and is not in the path yet in any version.
static int continues_path(path_search *search, X509 *ca) {
    X509 *last = sk_X509_value(search->path, sk_X509_num(search->path) - 1);
    if (X509_NAME_cmp(X509_get_subject_name(ca), X509_get_issuer_name(last)) != 0) return 0;
    for (int index = 0; index < sk_X509_num(search->path); index++) {
        const X509 *one = sk_X509_value(search->path, index);
        if (has_same_names(one, ca) && ASN1_STRING_cmp(X509_get0_pubkey_bitstr(one), X509_get0_pubkey_bitstr(ca)) == 0) return 0;
    }
    return search->candidates++ < MAXIMUM_CANDIDATES && X509_get0_pubkey(ca) != NULL && X509_verify(last, X509_get0_pubkey(ca)) == 1;
}

static void extend_path(path_search *search) {
    int roots = sk_X509_num(search->trust->certificates);
    for (int index = 0; index < roots + sk_X509_num(search->sent) && search->candidates < MAXIMUM_CANDIDATES; index++) {
        X509 *ca = index < roots ? sk_X509_value(search->trust->certificates, index) : sk_X509_value(search->sent, index - roots);
        if (!continues_path(search, ca) || !sk_X509_push(search->path, ca)) continue;
        if (index < roots) {
            try_path(search, ca);
        } else if (sk_X509_num(search->path) <= MAXIMUM_DEPTH + 1) {
            extend_path(search);
        }
        sk_X509_pop(search->path);
    }
}

quorum_term quorum_chain_search(quorum_chain *chain, quorum_trust *trust, quorum_term known) {
    path_search search = {(const STACK_OF(X509) *)chain, trust, sk_X509_new_null(), sk_X509_new_null(), 0, known};
    X509 *leaf = sk_X509_value(search.sent, 0);
    if (search.path != NULL && search.roots != NULL && sk_X509_push(search.path, leaf)) {
        for (int index = 0; index < sk_X509_num(trust->certificates); index++) {
            X509 *root = sk_X509_value(trust->certificates, index);
            if (X509_cmp(leaf, root) == 0) try_path(&search, root);
        }
        extend_path(&search);
    }
    sk_X509_free(search.path);
    sk_X509_free(search.roots);
    ERR_clear_error();
    return search.term;
}
