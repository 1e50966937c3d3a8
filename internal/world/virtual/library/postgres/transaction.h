#ifndef HOLDFAST_POSTGRES_TRANSACTION_H
#define HOLDFAST_POSTGRES_TRANSACTION_H

#include "../database/shared.h"

// follow_transactions makes the process of a new session report the fates of its rows.
HIDDEN void follow_transactions(void);

#endif
