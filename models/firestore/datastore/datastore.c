/* Firestore in Datastore mode (clauses.def), as a second API of the model in the folder above.
 *
 * Guarantees: those of Native mode for lookups, queries and transactions. Freedoms: which mutations a
 * failing non-transactional commit applies; the order of a lookup, and the batches of a query. Faults:
 * those of any call, contention, and a commit that is cut off halfway. Not modelled: GQL, projections
 * other than of the key, distinct_on, metadata and statistics, deferred keys, and the limit on index
 * entries. Values of different types compare as in Native mode. */
#include "models/firestore/datastore/front.h"

/* The order matters. */
/* clang-format off */
#include "models/as_outcomes.def"
#include "models/firestore/datastore/sites.def"
#include "models/as_fates.def"
#include "models/firestore/datastore/sites.def"
static const struct choice_site sites[] = {
#include "models/as_sites.def"
#include "models/firestore/datastore/sites.def"
#include "models/as_end.def"
};

static fs_handler *const handlers[] = {
#include "sinks/port/as_methods.def"
#undef PORT_METHOD
#define PORT_METHOD(service, id, method, ...) [id] = ds_handle_##method,
#include "sinks/port/datastore.def"
#include "sinks/port/as_end.def"
};
/* clang-format on */

static_assert((int)DS_SITE_COMMIT == SITE_COMMIT && (int)DS_COMMIT_EXPIRED == COMMIT_EXPIRED);
static_assert((int)DS_SITE_LARGE == SITE_LARGE && (int)DS_LARGE_REFUSED == LARGE_REFUSED);

static void init(void *state, const struct model_env *env)
{
    static const struct fs_front front = {handlers, sites, true};
    fs_init(state, env, &front);
}

static const struct fate_menu fates[] = {
    {&datastore_commit_method, &sites[DS_SITE_WRITE], write_fates},
    {&datastore_lookup_method, &sites[DS_SITE_CALL], call_fates},
    {&datastore_run_query_method, &sites[DS_SITE_CALL], call_fates},
    {&datastore_run_aggregation_query_method, &sites[DS_SITE_CALL], call_fates},
    {&datastore_begin_transaction_method, &sites[DS_SITE_CALL], call_fates},
    {&datastore_rollback_method, &sites[DS_SITE_CALL], call_fates},
    {&datastore_allocate_ids_method, &sites[DS_SITE_CALL], call_fates},
    {&datastore_reserve_ids_method, &sites[DS_SITE_CALL], call_fates},
};

static const struct clause clauses[] = {
#include "models/as_rows.def"
#include "models/firestore/clauses.def"
/* Then its own. */
#include "models/firestore/datastore/clauses.def"
/* Then those of every service. */
#include "models/rpc_clauses.def"
};

const struct model_type datastore_model = {
    .name = "datastore",
    .sentence = "Firestore in Datastore mode: entities, lookups, queries, commits and transactions",
    .service = &datastore_service,
    .init = init,
    FS_MODEL_MEMBERS(sites, fates, clauses),
};
