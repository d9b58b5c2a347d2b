#include "commit.h"

// Package.swift defines it. Swift has no flag that gives a constant a text.
#ifndef QUORUM_COMMIT
#define QUORUM_COMMIT ""
#endif

const char *quorum_commit(void) { return QUORUM_COMMIT; }
