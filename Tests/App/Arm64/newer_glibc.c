// Debian sid has compiled Swift's runtime against glibc 2.38 or later. These are the functions that it calls and Debian 12 lacks.

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// The C23 variants also accept the prefix "0b".
#define AS_BEFORE_C23(type, name) \
    type __isoc23_##name(const char *digits, char **rest, int base) { return name(digits, rest, base); }

AS_BEFORE_C23(long, strtol)
AS_BEFORE_C23(long long, strtoll)
AS_BEFORE_C23(unsigned long, strtoul)

int __isoc23_sscanf(const char *input, const char *format, ...) {
    va_list outputs;
    va_start(outputs, format);
    int matched = vsscanf(input, format, outputs);
    va_end(outputs);
    return matched;
}

size_t strlcpy(char *buffer, const char *text, size_t capacity) { return (size_t)snprintf(buffer, capacity, "%s", text); }

size_t strlcat(char *buffer, const char *text, size_t capacity) {
    size_t length = strnlen(buffer, capacity);
    return length + strlcpy(buffer + length, text, capacity - length);
}
