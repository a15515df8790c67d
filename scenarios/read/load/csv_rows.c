/* RFC 4180, with the delimiters and the "sep=" line of spreadsheets. A line with another number of
 * cells than the header is an error, since its values would end up under the wrong names. */
#include "scenarios/read/load/csv_rows.h"

#include "models/formats/csv.h"
#include "models/values/json_span.h"
#include "sim/os/buffer.h"
#include "sim/os/text.h"
#include "sinks/port/bigquery_columns.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>
#include <strings.h>

#define COLUMNS_MAX 10000u /* as in BigQuery */

struct cell {
    size_t start; /* in the line's text */
    size_t size;
    bool is_quoted;
};

struct line {
    struct buffer text; /* the cells without their quotes, one after another */
    struct buffer cells;
    uint32_t number;
};

struct parser {
    struct reader *reader;
    const struct record_file_options *options;
    struct csv_file file;
    struct csv_field *fields; /* COLUMNS_MAX of them */
    const uint8_t *counted;   /* the place that line_number is of */
    uint32_t line_number;
    struct line header;
    struct line row;
    bool is_by_position; /* the header is made of the schema's columns */
    struct bytes guessed_header;
};

static bool has_ending(const char *name, const char *ending)
{
    size_t size = strlen(name);
    size -= size > 3 && strcasecmp(name + size - 3, ".gz") == 0 ? 3 : 0;
    return size > strlen(ending) &&
           strncasecmp(name + size - strlen(ending), ending, strlen(ending)) == 0;
}

bool csv_rows_fit(const char *name, struct bytes text)
{
    if (has_ending(name, ".json") || has_ending(name, ".jsonl") || has_ending(name, ".ndjson")) {
        return false;
    }
    const char *start = (const char *)text.data + strspn((const char *)text.data, " \t\n");
    return has_ending(name, ".csv") || has_ending(name, ".tsv") || strchr("{[/", *start) == NULL;
}

/* The most frequent delimiter of the first line that has one outside quotes. */
static char find_delimiter(const char *text)
{
    static const char delimiters[] = "\t,;|";
    size_t counts[sizeof delimiters] = {0};
    size_t best = 0;
    for (bool is_quoted = false; *text != '\0'; text++) {
        if (*text == '\n' && !is_quoted && counts[best] > 0) {
            break;
        }
        is_quoted = is_quoted != (*text == '"');
        const char *found = is_quoted ? NULL : strchr(delimiters, *text);
        if (found != NULL && ++counts[found - delimiters] > counts[best]) {
            best = (size_t)(found - delimiters);
        }
    }
    return (char)(counts[0] > 0 ? '\t' : counts[best] > 0 ? delimiters[best] : ',');
}

/* --- lines ------------------------------------------------------------------------------------- */

static uint32_t cell_count(const struct line *line)
{
    return BUFFER_COUNT(&line->cells, struct cell);
}

static struct bytes cell_text(const struct line *line, uint32_t index)
{
    const struct cell *cell = BUFFER_AT(&line->cells, struct cell, index);
    return cell->size == 0 ? BYTES_LITERAL("")
                           : (struct bytes){line->text.data + cell->start, cell->size};
}

static enum err refuse(struct parser *parser, uint32_t line, const char *problem)
{
    return reader_say(parser->reader, ERR_INVALID, "", "line %" PRIu32 ": %s", line, problem);
}

static void add_cell(struct line *line, struct csv_field field)
{
    const size_t start = line->text.size;
    for (size_t i = 0; i < field.text.size; i++) {
        *BUFFER_ADD(&line->text, uint8_t) = field.text.data[i];
        i += field.is_quoted && field.text.data[i] == '"' ? 1 : 0;
    }
    *BUFFER_ADD(&line->cells, struct cell) =
        (struct cell){start, line->text.size - start, field.is_quoted};
}

/* The line has no cells at the end of the file. */
static enum err read_line(struct parser *parser, struct line *line)
{
    struct csv_record record = {.fields = parser->fields, .capacity = COLUMNS_MAX};
    line->text.size = 0;
    line->cells.size = 0;
    (void)csv_next(&parser->file, NULL, &record);
    for (; parser->counted < record.place; parser->counted++) {
        parser->line_number += *parser->counted == '\n' ? 1 : 0;
    }
    line->number = parser->line_number;
    if (record.problem != CSV_SOUND) {
        return refuse(
            parser,
            line->number,
            record.problem == CSV_QUOTE_NOT_CLOSED
                ? "a quote of this CSV line is never closed"
                : "text after a closing quote; allowed in CSV: \"\" for a quote in a cell");
    }
    if (record.count > COLUMNS_MAX) {
        return refuse(parser, line->number, "more than 10,000 cells");
    }
    for (uint32_t i = 0; i < record.count; i++) {
        add_cell(line, record.fields[i]);
    }
    return ERR_OK;
}

static struct bytes trimmed(struct bytes text)
{
    while (text.size > 0 && text.data[text.size - 1] == ' ') {
        text.size--;
    }
    while (text.size > 0 && text.data[0] == ' ') {
        text = (struct bytes){text.data + 1, text.size - 1};
    }
    return text;
}

/* Spreadsheets save an empty row as a line of delimiters. *is_found is false at the end. */
static enum err read_filled_line(struct parser *parser, struct line *line, bool *is_found)
{
    enum err err = ERR_OK;
    for (*is_found = false; err == ERR_OK && !*is_found && parser->file.rest.size > 0;) {
        err = read_line(parser, line);
        *is_found = trimmed(buffer_bytes(&line->text)).size > 0;
    }
    return err;
}

/* --- rows -------------------------------------------------------------------------------------- */

static struct bytes name_of(const struct parser *parser, uint32_t column)
{
    return trimmed(cell_text(&parser->header, column));
}

static enum err check_header(struct parser *parser)
{
    for (uint32_t i = 0; i < cell_count(&parser->header); i++) {
        const struct bytes name = name_of(parser, i);
        for (uint32_t k = 0; k < i && name.size > 0; k++) {
            if (bytes_equal(name, name_of(parser, k))) {
                return reader_say(parser->reader,
                                  ERR_INVALID,
                                  "",
                                  "line %" PRIu32 ": two CSV columns are named \"%.*s\"",
                                  parser->header.number,
                                  name.size > 60 ? 60 : (int)name.size,
                                  (const char *)name.data);
            }
        }
    }
    return ERR_OK;
}

/* Files that were joined have their header again. */
static bool repeats_header(const struct parser *parser)
{
    bool is_equal = cell_count(&parser->row) > 1;
    for (uint32_t i = 0; is_equal && i < cell_count(&parser->row); i++) {
        is_equal = bigquery_names_equal(name_of(parser, i), trimmed(cell_text(&parser->row, i)));
    }
    return is_equal;
}

static enum err check_row(struct parser *parser)
{
    uint32_t count = cell_count(&parser->row);
    while (parser->is_by_position && count > cell_count(&parser->header) &&
           cell_text(&parser->row, count - 1).size == 0) {
        parser->row.cells.size -= sizeof(struct cell); /* a delimiter ends the line */
        count--;
    }
    if (count != cell_count(&parser->header) && parser->is_by_position) {
        return reader_say(parser->reader,
                          ERR_INVALID,
                          "",
                          "line %" PRIu32 " has %" PRIu32 " cells, but the schema has %" PRIu32
                          " columns; allowed: a cell for each, or a first line of column names",
                          parser->row.number,
                          count,
                          cell_count(&parser->header));
    }
    if (count != cell_count(&parser->header)) {
        return reader_say(parser->reader,
                          ERR_INVALID,
                          "",
                          "line %" PRIu32 " has %" PRIu32 " cells, but the header in line %" PRIu32
                          " has %" PRIu32 "; allowed: CSV or TSV with no title above its header",
                          parser->row.number,
                          count,
                          parser->header.number,
                          cell_count(&parser->header));
    }
    if (parser->is_by_position && repeats_header(parser)) {
        return refuse(
            parser, parser->row.number, "a header below other lines; remove those above it");
    }
    for (uint32_t i = 0; i < count; i++) {
        if (name_of(parser, i).size == 0 && cell_text(&parser->row, i).size > 0) {
            return reader_say(parser->reader,
                              ERR_INVALID,
                              "",
                              "line %" PRIu32 ": column %" PRIu32 " has no name in line %" PRIu32
                              "; allowed: CSV or TSV with no title above its header",
                              parser->row.number,
                              i + 1,
                              parser->header.number);
        }
    }
    return ERR_OK;
}

static void write_object(const struct parser *parser, struct byte_writer *writer)
{
    const char *before = "{";
    for (uint32_t i = 0; i < cell_count(&parser->row); i++) {
        const struct cell *cell = BUFFER_AT(&parser->row.cells, struct cell, i);
        if (name_of(parser, i).size > 0 && (cell->size > 0 || cell->is_quoted)) {
            byte_writer_text(writer, before);
            span_quote(name_of(parser, i), writer);
            byte_writer_u8(writer, ':');
            span_quote(cell_text(&parser->row, i), writer);
            before = ",";
        }
    }
    byte_writer_u8(writer, '}');
}

static enum err add_row(struct parser *parser, struct json_rows *rows)
{
    struct byte_writer writer = {0};
    write_object(parser, &writer);
    uint8_t *text = scenario_take(parser->reader->memory, writer.size);
    if (text == NULL) {
        return reader_out_of_memory(parser->reader);
    }
    byte_writer_init(&writer, text, writer.size);
    write_object(parser, &writer);
    return json_rows_add(
        parser->reader, rows, (struct json_row){byte_writer_view(&writer), parser->row.number});
}

/* --- whether the first line is a header ------------------------------------------------------ */

static bool has_digit(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        if (isdigit(text.data[i])) {
            return true;
        }
    }
    return false;
}

/* A number, date, time, UUID, truth value, mail address, URL or JSON. */
static bool looks_like_value(struct bytes cell)
{
    struct text_pool texts = {0};
    const char *text = text_copy(&texts, cell);
    const char *at = strchr(text, '@');
    const bool is_value =
        (has_digit(cell) && strspn(text, "0123456789+-.,:/ %$TZ") == cell.size && *text != 'T' &&
         *text != 'Z') ||
        (cell.size >= 32 && strspn(text, "0123456789abcdefABCDEF-") == cell.size) ||
        strcasecmp(text, "true") == 0 || strcasecmp(text, "false") == 0 ||
        (at != NULL && at > text && strchr(at, '.') != NULL) || strstr(text, "://") != NULL ||
        *text == '{';
    text_pool_fini(&texts);
    return is_value;
}

/* Such as "order-9" and "order-10". */
static bool differ_only_in_numbers(struct bytes a, struct bytes b)
{
    size_t i = 0;
    size_t k = 0;
    for (; i < a.size && k < b.size; i++, k++) {
        if (isdigit(a.data[i]) && isdigit(b.data[k])) {
            for (; i + 1 < a.size && isdigit(a.data[i + 1]); i++) {
            }
            for (; k + 1 < b.size && isdigit(b.data[k + 1]); k++) {
            }
        } else if (a.data[i] != b.data[k]) {
            return false;
        }
    }
    return i == a.size && k == b.size && has_digit(a);
}

/* The first cell of the first line that is no name, going by itself and the cell below it. */
static struct bytes find_value(const struct parser *parser)
{
    for (uint32_t i = 0; i < cell_count(&parser->header); i++) {
        const struct bytes cell = name_of(parser, i);
        if (looks_like_value(cell) ||
            (i < cell_count(&parser->row) &&
             differ_only_in_numbers(cell, trimmed(cell_text(&parser->row, i))))) {
            return cell;
        }
    }
    return (struct bytes){0};
}

/* How many cells of the first line are columns of the schema, or else the key field. */
static uint32_t count_known_names(const struct parser *parser)
{
    const struct bigquery_table_schema *schema = parser->options->schema_or_null;
    const char *key = parser->options->key_or_null;
    uint32_t count = 0;
    for (uint32_t i = 0; i < cell_count(&parser->header); i++) {
        const struct bytes name = name_of(parser, i);
        const bool is_known =
            schema != NULL ? bigquery_find_column(schema->fields, name, i) < schema->fields.count
                           : key != NULL && bytes_equal(name, bytes_of_text(key));
        count += is_known ? 1 : 0;
    }
    return count;
}

static enum err refuse_first_line(struct parser *parser, struct bytes value)
{
    return reader_say(parser->reader,
                      ERR_INVALID,
                      "",
                      "line %" PRIu32 " may be a row and not a header, as it has \"%.*s\"; add a "
                      "line of column names%s, or if it is one, set workload.format to \"header\"",
                      parser->header.number,
                      value.size > 40 ? 40 : (int)value.size,
                      (const char *)value.data,
                      parser->options->schema_or_null == NULL ? " or give a --schema" : "");
}

/* The line that was taken for the header is the first row. */
static enum err name_by_position(struct parser *parser, struct json_rows *rows)
{
    const struct port_list columns = parser->options->schema_or_null->fields;
    const struct line second = parser->row;
    parser->row = parser->header;
    parser->header = (struct line){0};
    parser->is_by_position = true;
    for (uint32_t i = 0; i < columns.count; i++) {
        add_cell(&parser->header, (struct csv_field){.text = bigquery_column(columns, i)->name});
    }
    enum err err = check_row(parser);
    err = err == ERR_OK ? add_row(parser, rows) : err;
    buffer_fini(&parser->row.text);
    buffer_fini(&parser->row.cells);
    parser->row = second;
    return err;
}

static enum err note_guess(struct parser *parser)
{
    struct buffer names = {0};
    for (uint32_t i = 0; i < cell_count(&parser->header); i++) {
        const struct bytes name = name_of(parser, i);
        for (size_t k = 0; k < name.size; k++) {
            *BUFFER_ADD(&names, uint8_t) = iscntrl(name.data[k]) ? '?' : name.data[k];
        }
        *BUFFER_ADD(&names, uint8_t) = ',';
    }
    names.size--;
    const enum err err = reader_copy(parser->reader, buffer_bytes(&names), &parser->guessed_header);
    buffer_fini(&names);
    return err;
}

/* Call with the first two lines read. */
static enum err settle_header(struct parser *parser, struct json_rows *rows)
{
    const struct bigquery_table_schema *schema = parser->options->schema_or_null;
    const uint32_t count = cell_count(&parser->header);
    const uint32_t known = count_known_names(parser);
    if (parser->options->format == RECORD_FORMAT_HEADER || known == count ||
        (schema == NULL && known > 0)) {
        return check_header(parser);
    }
    if (schema != NULL && known == 0) {
        return name_by_position(parser, rows);
    }
    const struct bytes value = find_value(parser);
    if (value.size > 0) {
        return refuse_first_line(parser, value);
    }
    const enum err err = check_header(parser);
    return err == ERR_OK ? note_guess(parser) : err;
}

static enum err read_rows(struct parser *parser, struct json_rows *rows)
{
    bool is_found = false;
    enum err err = read_filled_line(parser, &parser->header, &is_found);
    if (err == ERR_OK && is_found) {
        err = read_filled_line(parser, &parser->row, &is_found);
        err = err == ERR_OK ? settle_header(parser, rows) : err;
    }
    while (err == ERR_OK && is_found) {
        err = check_row(parser);
        err = err == ERR_OK && !repeats_header(parser) ? add_row(parser, rows) : err;
        err = err == ERR_OK ? read_filled_line(parser, &parser->row, &is_found) : err;
    }
    return err != ERR_OK || rows->count > 0
               ? err
               : reader_say(parser->reader,
                            ERR_INVALID,
                            "",
                            "no record; allowed: JSON objects, or CSV with a header and a row");
}

enum err csv_rows_split(struct reader *reader,
                        const struct record_file_options *options,
                        struct bytes text,
                        struct json_rows *rows,
                        struct bytes *guessed_header)
{
    const char *start = (const char *)text.data;
    const bool is_declared = text.size >= 6 && strncasecmp(start, "sep=", 4) == 0 &&
                             start[5] == '\n' && strchr("\t,;|:", start[4]) != NULL;
    const size_t skipped = is_declared ? 6 : 0;
    const uint8_t delimiter = (uint8_t)(is_declared ? start[4] : find_delimiter(start));
    struct buffer fields = {0};
    struct parser parser = {
        .reader = reader,
        .options = options,
        .file = {.rest = {text.data + skipped, text.size - skipped},
                 .delimiter = {&delimiter, 1},
                 .quote = '"',
                 .allows_quoted_newlines = true,
                 .allows_spaces = true},
        .fields = buffer_extend(&fields, COLUMNS_MAX * sizeof(struct csv_field)),
        .counted = text.data,
        .line_number = 1,
    };
    *rows = (struct json_rows){0};
    const enum err err = read_rows(&parser, rows);
    *guessed_header = parser.guessed_header;
    buffer_fini(&fields);
    buffer_fini(&parser.header.text);
    buffer_fini(&parser.header.cells);
    buffer_fini(&parser.row.text);
    buffer_fini(&parser.row.cells);
    return err;
}
