// An OpenSSL library context in which certificates are cheap to parse. The handshakes of probes run in it.
//
// For each certificate, OpenSSL 3.0 walks through all decoders and algorithms. This context's only provider is OpenSSL's default one
// with three lists shortened. It reads no private key: those come from the default context.
// A handshake then takes 17 % less CPU time, or 27 % with an intermediate certificate (two nodes side by side, 1,500 targets each).
//
// Later series get the default context, because this one leans on 3.0's internals. In 3.5, for example, the random generator looks for
// its provider in the default context, where ours is missing.
#include "internal.h"

#include <openssl/core_dispatch.h>
#include <openssl/crypto.h>
#include <openssl/provider.h>
#include <openssl/rand.h>

enum { MAXIMUM_KEPT = 16 };

typedef struct {
    int operation;
    /// Each is the first of an algorithm's names.
    const char *names[MAXIMUM_KEPT];
    const char *property;
    /// An empty entry ends it.
    OSSL_ALGORITHM kept[MAXIMUM_KEPT + 1];
} short_list;

static short_list lists[] = {
    {.operation = OSSL_OP_DECODER, .names = {"RSA", "RSA-PSS", "EC", "ED25519"}, .property = "structure=SubjectPublicKeyInfo"},
    // The CBC suites need HMAC as a key type.
    {.operation = OSSL_OP_KEYMGMT, .names = {"RSA", "RSA-PSS", "EC", "ED25519", "X25519", "HMAC"}},
    {.operation = OSSL_OP_CIPHER, .names = {"AES-128-GCM", "AES-256-GCM", "ChaCha20-Poly1305", "AES-128-CBC", "AES-256-CBC"}},
};

enum { LIST_COUNT = sizeof lists / sizeof *lists };

static OSSL_PROVIDER *complete;
static OSSL_LIB_CTX *lean;

static int is_wanted(const short_list *list, const OSSL_ALGORITHM *algorithm) {
    if (list->property != NULL && strstr(algorithm->property_definition, list->property) == NULL) return 0;
    size_t length = strcspn(algorithm->algorithm_names, ":");
    for (const char *const *name = list->names; *name != NULL; name++) {
        if (strlen(*name) == length && strncmp(algorithm->algorithm_names, *name, length) == 0) return 1;
    }
    return 0;
}

/// Returns 0 unless it found as many algorithms as there are names.
static int fill(short_list *list) {
    int no_cache = 0, count = 0;
    const OSSL_ALGORITHM *one = OSSL_PROVIDER_query_operation(complete, list->operation, &no_cache);
    for (; one != NULL && one->algorithm_names != NULL && list->names[count] != NULL; one++) {
        if (is_wanted(list, one)) list->kept[count++] = *one;
    }
    return list->names[count] == NULL;
}

static const OSSL_ALGORITHM *query(void *context, int operation, int *no_cache) {
    (void)context;
    *no_cache = 0;
    for (int index = 0; index < LIST_COUNT; index++) {
        if (lists[index].operation == operation) return lists[index].kept;
    }
    return OSSL_PROVIDER_query_operation(complete, operation, no_cache);
}

static int get_capabilities(void *context, const char *name, OSSL_CALLBACK *callback, void *argument) {
    (void)context;
    return OSSL_PROVIDER_get_capabilities(complete, name, callback, argument);
}

static int start(const OSSL_CORE_HANDLE *core, const OSSL_DISPATCH *offered, const OSSL_DISPATCH **functions, void **context) {
    static const OSSL_DISPATCH own[] = {
        {OSSL_FUNC_PROVIDER_QUERY_OPERATION, (void (*)(void))query},
        {OSSL_FUNC_PROVIDER_GET_CAPABILITIES, (void (*)(void))get_capabilities},
        {0, NULL},
    };
    (void)core, (void)offered;
    *functions = own;
    // The algorithms are the default provider's, and expect its context.
    *context = OSSL_PROVIDER_get0_provider_ctx(complete);
    return 1;
}

static int can_begin_handshakes(OSSL_LIB_CTX *library) {
    unsigned char byte;
    SSL_CTX *trial = SSL_CTX_new_ex(library, NULL, TLS_client_method());
    EVP_PKEY *key = EVP_PKEY_Q_keygen(library, NULL, "X25519");
    int works = trial != NULL && key != NULL && RAND_bytes_ex(library, &byte, 1, 0) == 1;
    EVP_PKEY_free(key);
    SSL_CTX_free(trial);
    return works;
}

static void make(void) {
    // These ask the library that is loaded, which can be newer than the headers.
    if (OPENSSL_version_major() != 3 || OPENSSL_version_minor() != 0) return;
    OSSL_LIB_CTX *made = OSSL_LIB_CTX_new();
    complete = OSSL_PROVIDER_load(NULL, "default");
    int is_ready = made != NULL && complete != NULL;
    for (int index = 0; is_ready && index < LIST_COUNT; index++) is_ready = fill(&lists[index]);
    is_ready = is_ready && OSSL_PROVIDER_add_builtin(made, "lean", start) && OSSL_PROVIDER_load(made, "lean") != NULL;
    if (is_ready && can_begin_handshakes(made)) {
        lean = made;
    } else {
        OSSL_LIB_CTX_free(made);
        ERR_clear_error();
    }
}

OSSL_LIB_CTX *quorum_lean_library(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, make);
    return lean;
}
