#include "scenarios/read/contracts/abilities.h"

#include "scenarios/read/contracts/members.h"
#include "scenarios/read/contracts/tasks.h"

const struct hosted_abilities hosted_abilities_of_worker = {
    .has_group = true, .refuse_or_null = members_refuse_unsupported};

const struct hosted_abilities *hosted_abilities_of(int64_t protocol)
{
    static const struct hosted_abilities versions[] = {
        {.protocol = 1},
        {.protocol = 2,
         .has_slots = true,
         .names_calls = true,
         .keeps_state = true,
         .writes_after_end = true,
         .rules_or_null = tasks_rules,
         .refuse_or_null = tasks_refuse_unsupported},
        {.protocol = 3,
         .has_group = true,
         .names_calls = true,
         .refuse_or_null = members_refuse_unsupported},
    };
    return protocol >= 1 && protocol <= (int64_t)ARRAY_COUNT(versions) ? &versions[protocol - 1]
                                                                       : NULL;
}
