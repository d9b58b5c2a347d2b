#pragma once

/// The commit that the program was built from; empty when the build did not know it.
const char *_Nonnull quorum_commit(void);
