/* A host declares this option if a connector's file or a SQL table has small numbers. Its value
 * names the one that is raised in a run. The seeds leave it alone. */
#ifndef SCENARIOS_READ_CONTRACTS_RAISED_SETTING_H
#define SCENARIOS_READ_CONTRACTS_RAISED_SETTING_H

#define HOSTED_RAISED_SETTING_OPTION "raised_setting"

#endif
