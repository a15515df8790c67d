/* Reads only the names and types of columns, in which the two dialects hardly differ. */
#include "scenarios/read/tables/ddl_samples.h"

#include "models/spanner/tokens.h"
#include "models/values/json_span.h"
#include "scenarios/read/tables/sample_values.h"
#include "sim/os/words.h"

#include <ctype.h>

static const char *const int16s[] = {"1", "-32768", "32767", "0"};
static const char *const int32s[] = {"1", "-2147483648", "2147483647", "0"};
static const char *const floats[] = {"1.5", "-65536", "65536", "0.25"};
static const char *const decimals[] = {"\"1.5\"",
                                       "\"-99999999999999999999999999999.999999999\"",
                                       "\"99999999999999999999999999999.999999999\"",
                                       "\"-0.000001001\""};
static const char *const uuids[] = {"\"123e4567-e89b-42d3-a456-426614174000\"",
                                    "\"00000000-0000-0000-0000-000000000000\"",
                                    "\"ffffffff-ffff-ffff-ffff-ffffffffffff\"",
                                    "\"80000000-0000-4000-8000-000000000000\""};

static const char *const int8s[] = {"1", "-128", "127", "0"};
static const char *const naturals[] = {"1", "0", "255", "127"};
static const char *const whole_seconds[] = {"\"2024-02-29T12:34:56Z\"",
                                            "\"1970-01-01T00:00:01Z\"",
                                            "\"2038-01-19T03:14:07Z\"",
                                            "\"2000-01-01T00:00:00Z\""};
static const char *const local_times[] = {"\"2024-02-29T12:34:56\"",
                                          "\"1000-01-01T00:00:00\"",
                                          "\"9999-12-31T23:59:59\"",
                                          "\"2000-01-01T00:00:00\""};
static const char *const doubles[] = {
    "1.5", "-1.7976931348623157e308", "1.7976931348623157e308", "0.1"};

static const struct column_type {
    const char *names; /* separated by commas */
    const char *const *values;
    const char *fitting; /* any length or precision; NULL: the ordinary value does */
} types[] = {
    {"string,text,varchar,character varying", sample_values[BIGQUERY_FIELD_STRING], "\"a\""},
    {"bytes", sample_values[BIGQUERY_FIELD_BYTES], "\"AA==\""},
    {"int64,bigint,int8,bigserial", sample_values[BIGQUERY_FIELD_INTEGER], NULL},
    {"integer,int,int4,serial", int32s, NULL},
    {"smallint,int2", int16s, NULL},
    {"float64,double precision,float8,float", sample_values[BIGQUERY_FIELD_FLOAT], NULL},
    {"float32,real,float4", floats, NULL},
    {"numeric,decimal", decimals, "\"0\""},
    {"bool,boolean", sample_values[BIGQUERY_FIELD_BOOLEAN], NULL},
    {"timestamp,timestamptz", sample_values[BIGQUERY_FIELD_TIMESTAMP], NULL},
    {"date", sample_values[BIGQUERY_FIELD_DATE], NULL},
    {"time", sample_values[BIGQUERY_FIELD_TIME], NULL},
    {"json,jsonb", sample_values[BIGQUERY_FIELD_JSON], NULL},
    {"uuid", uuids, NULL},
    {0},
};

static const struct column_type mysql_types[] = {
    {"text,tinytext,mediumtext,longtext,varchar,char",
     sample_values[BIGQUERY_FIELD_STRING],
     "\"a\""},
    {"blob,tinyblob,mediumblob,longblob,varbinary",
     sample_values[BIGQUERY_FIELD_BYTES],
     "\"AA==\""},
    {"bigint unsigned,int unsigned,smallint unsigned,tinyint unsigned", naturals, NULL},
    {"bigint", sample_values[BIGQUERY_FIELD_INTEGER], NULL},
    {"integer,int", int32s, NULL},
    {"smallint,mediumint", int16s, NULL},
    {"tinyint", int8s, NULL},
    {"double,real", doubles, NULL},
    {"float", floats, NULL},
    {"numeric,decimal", int8s, "\"0\""},
    {"bool,boolean", sample_values[BIGQUERY_FIELD_BOOLEAN], NULL},
    {"timestamp", whole_seconds, NULL},
    {"datetime", local_times, NULL},
    {"date", sample_values[BIGQUERY_FIELD_DATE], NULL},
    {"json", sample_values[BIGQUERY_FIELD_JSON], NULL},
    {0},
};

struct sampler {
    struct text_pool *pool;
    const struct column_type *types;
    struct sql_tokens start;
    struct sql_tokens tokens;
    uint32_t index;
    bool folds_case; /* of names without quotes, as PostgreSQL does */
    bool has_failed;
};

static const char *take_name(struct sampler *sampler)
{
    const struct bytes token = sql_take(&sampler->tokens);
    if (token.size > 2 && (token.data[0] == '`' || token.data[0] == '"')) {
        return text_copy(sampler->pool, (struct bytes){token.data + 1, token.size - 2});
    }
    char *name = text_copy(sampler->pool, token);
    for (char *at = name; sampler->folds_case && *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    return name;
}

/* NULL for a type without samples. */
static const char *take_value(struct sampler *sampler)
{
    struct sql_tokens *tokens = &sampler->tokens;
    for (const struct column_type *type = sampler->types; type->names != NULL; type++) {
        for (struct bytes rest = bytes_of_text(type->names); rest.size > 0;) {
            if (!sql_accept(tokens, text_copy(sampler->pool, words_split(&rest, ',')))) {
                continue;
            }
            const bool is_limited = sql_is_at(*tokens, "(") && !sql_is_at(*tokens, "( max");
            const uint32_t index =
                is_limited || sampler->index >= SAMPLE_VALUES ? SAMPLE_PLAIN : sampler->index;
            return is_limited && type->fitting != NULL ? type->fitting : type->values[index];
        }
    }
    return NULL;
}

/* Whether a list after PRIMARY KEY names a column, in any table of the statements. */
static bool is_in_primary_key(struct sampler sampler, const char *name)
{
    bool is = false;
    for (sampler.tokens = sampler.start; !is && sampler.tokens.current.size > 0;) {
        if (!sql_accept(&sampler.tokens, "primary key (")) {
            (void)sql_take(&sampler.tokens);
            continue;
        }
        while (sampler.tokens.current.size > 0 && !sql_is_at(sampler.tokens, ")")) {
            is |= strcmp(take_name(&sampler), name) == 0;
        }
    }
    return is;
}

/* Move to the end of a column or constraint. NULL: the row leaves it out. */
static const char *take_member(struct sampler *sampler, const char *name)
{
    struct sql_tokens *tokens = &sampler->tokens;
    const bool is_array = sql_accept(tokens, "array <");
    const char *value = take_value(sampler);
    bool is_required = value != NULL && is_in_primary_key(*sampler, name);
    bool has_default = false;
    bool is_computed = false;
    for (; tokens->current.size > 0 && !sql_is_at(*tokens, ",") && !sql_is_at(*tokens, ")");
         *tokens = sql_after_parentheses(*tokens)) {
        is_required |=
            sql_is_at(*tokens, "not null") || (value != NULL && sql_is_at(*tokens, "primary key"));
        has_default |= sql_is_at(*tokens, "default");
        is_computed |=
            sql_is_at(*tokens, "as") || sql_is_at(*tokens, "options ( allow_commit_timestamp");
        value = sql_is_at(*tokens, "[") ? NULL : value;
    }
    if (value == NULL || is_computed) {
        sampler->has_failed |= is_required && !has_default && !is_computed;
        return NULL;
    }
    if (sampler->index >= SAMPLE_VALUES && !is_required && !has_default) {
        return sampler->index == SAMPLE_NULLS ? "null" : NULL;
    }
    return is_array ? text_format(sampler->pool, "[%s]", value) : value;
}

static const char *take_columns(struct sampler *sampler)
{
    const char *members = "";
    do {
        const char *name = take_name(sampler);
        const char *value = take_member(sampler, name);
        if (value != NULL) {
            members = text_format(sampler->pool,
                                  "%s%s\"%s\":%s",
                                  members,
                                  members[0] == '\0' ? "" : ",",
                                  name,
                                  value);
        }
    } while (sql_accept(&sampler->tokens, ",") && !sql_is_at(sampler->tokens, ")"));
    return text_format(sampler->pool, "{%s}", members);
}

static bool has_constraint(struct sql_tokens tokens)
{
    bool has = false;
    for (; !has && tokens.current.size > 0; (void)sql_take(&tokens)) {
        has = sql_is_at(tokens, "check (") || sql_is_at(tokens, "unique") ||
              sql_is_at(tokens, "references") || sql_is_at(tokens, "interleave");
    }
    return has;
}

static struct bytes sample_row(struct text_pool *pool,
                               const char *ddl,
                               const char *destination,
                               uint32_t index,
                               const struct column_type *dialect)
{
    const char *slash = strrchr(destination, '/');
    struct sampler sampler = {.pool = pool,
                              .types = dialect,
                              .start = sql_tokens_of(bytes_of_text(ddl)),
                              .tokens = sql_tokens_of(bytes_of_text(ddl)),
                              .index = index,
                              .folds_case = slash == NULL && dialect == types};
    const char *row = "";
    sampler.has_failed = index >= SAMPLE_COUNT || has_constraint(sampler.tokens);
    for (; sampler.tokens.current.size > 0; (void)sql_take_statement(&sampler.tokens)) {
        if ((sql_accept(&sampler.tokens, "create table if not exists") ||
             sql_accept(&sampler.tokens, "create table")) &&
            strcmp(take_name(&sampler), slash == NULL ? destination : slash + 1) == 0 &&
            sql_accept(&sampler.tokens, "(")) {
            row = take_columns(&sampler);
        }
    }
    return span_parse(bytes_of_text(sampler.has_failed ? "" : row));
}

struct bytes
ddl_sample_row(struct text_pool *pool, const char *ddl, const char *destination, uint32_t index)
{
    return sample_row(pool, ddl, destination, index, types);
}

struct bytes ddl_sample_row_of_mysql(struct text_pool *pool,
                                     const char *ddl,
                                     const char *destination,
                                     uint32_t index)
{
    return sample_row(pool, ddl, destination, index, mysql_types);
}
