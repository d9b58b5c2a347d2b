// A session's encrypted bytes. OpenSSL's own memory BIO would copy the input, and keep its largest size for the life of the connection.
#include "internal.h"

static int read_input(BIO *bio, char *bytes, size_t room, size_t *count) {
    quorum_session *session = BIO_get_data(bio);
    BIO_clear_retry_flags(bio);
    *count = session->input_count < room ? session->input_count : room;
    if (*count == 0) {
        BIO_set_retry_read(bio);
        return -1;
    }
    memcpy(bytes, session->input, *count);
    session->input += *count;
    session->input_count -= *count;
    return 1;
}

static int write_output(BIO *bio, const char *bytes, size_t count, size_t *written) {
    quorum_session *session = BIO_get_data(bio);
    BIO_clear_retry_flags(bio);
    if (count > session->output_capacity - session->output_count) {
        size_t capacity = 2 * session->output_count + count;
        uint8_t *larger = realloc(session->output, capacity);
        if (larger == NULL) return 0;
        session->output = larger;
        session->output_capacity = capacity;
    }
    if (count > 0) memcpy(session->output + session->output_count, bytes, count);
    session->output_count += count;
    *written = count;
    return 1;
}

static long control(BIO *bio, int command, long number, void *pointer) {
    (void)bio, (void)number, (void)pointer;
    return command == BIO_CTRL_FLUSH;
}

static BIO_METHOD *method;

static void make_method(void) {
    method = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "session");
    if (method == NULL) return;
    BIO_meth_set_read_ex(method, read_input);
    BIO_meth_set_write_ex(method, write_output);
    BIO_meth_set_ctrl(method, control);
}

BIO *quorum_session_new_bio(quorum_session *session) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, make_method);
    BIO *bio = method == NULL ? NULL : BIO_new(method);
    if (bio == NULL) return NULL;
    BIO_set_data(bio, session);
    BIO_set_init(bio, 1);
    return bio;
}

void quorum_session_lend(quorum_session *session, const void *bytes, size_t count) {
    session->input = bytes;
    session->input_count = count;
}

size_t quorum_session_unread(const quorum_session *session) { return session->input_count; }

const uint8_t *quorum_session_output(const quorum_session *session, size_t *count) {
    *count = session->output_count;
    return session->output;
}

void quorum_session_clear_output(quorum_session *session) {
    free(session->output);
    session->output = NULL;
    session->output_count = session->output_capacity = 0;
}
