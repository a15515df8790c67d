/* The requests and responses that administer topics. No served version is flexible. */
#include "models/wire/kafka/messages.h"
#include "models/wire/served.h"

#define SOURCE_TOPIC   1
#define SOURCE_DEFAULT 5

/* --- requests --------------------------------------------------------------------------------- */

enum setting_form {
    FORM_NAME = 0,
    FORM_VALUE,
    FORM_OPERATION,
};

static struct port_list read_settings(struct kafka_reader *reader, enum setting_form form)
{
    const uint32_t count = kafka_read_count(reader);
    const void **items = text_memory(reader->memory->scratch, count, sizeof(*items));
    for (uint32_t i = 0; i < count; i++) {
        struct kafka_setting *setting = text_memory(reader->memory->scratch, 1, sizeof(*setting));
        setting->name = kafka_read_string(reader);
        setting->operation = form == FORM_OPERATION ? byte_reader_u8(&reader->bytes) : 0;
        setting->value = form == FORM_NAME ? setting->value : kafka_read_string(reader);
        items[i] = setting;
    }
    return (struct port_list){items, count};
}

/* Returns the number of partitions that are assigned to brokers. */
static uint32_t skip_assignments(struct kafka_reader *reader, size_t index_size)
{
    const uint32_t count = kafka_read_count(reader);
    for (uint32_t i = 0; i < count; i++) {
        (void)byte_reader_bytes(&reader->bytes, index_size);
        (void)byte_reader_bytes(&reader->bytes, (size_t)4 * kafka_read_count(reader));
    }
    return count;
}

typedef void
item_reader(struct kafka_reader *reader, struct kafka_admin_item *item, enum setting_form form);

static void
read_new_topic(struct kafka_reader *reader, struct kafka_admin_item *item, enum setting_form form)
{
    item->name = kafka_read_string(reader);
    item->partitions = kafka_read_i32(reader);
    item->replicas = kafka_read_i16(reader);
    const uint32_t assigned = skip_assignments(reader, 4);
    item->partitions = assigned > 0 ? (int32_t)assigned : item->partitions;
    item->settings = read_settings(reader, form);
}

static void
read_growth(struct kafka_reader *reader, struct kafka_admin_item *item, enum setting_form form)
{
    (void)form;
    item->name = kafka_read_string(reader);
    item->partitions = kafka_read_i32(reader);
    (void)skip_assignments(reader, 0);
}

static void
read_resource(struct kafka_reader *reader, struct kafka_admin_item *item, enum setting_form form)
{
    item->kind = byte_reader_u8(&reader->bytes);
    item->name = kafka_read_string(reader);
    item->settings = read_settings(reader, form);
}

/* For a call that fails as a whole, each item is also listed as a partition whose index is its kind. */
static struct kafka_admin_request *
read_items(struct kafka_request *request, enum setting_form form, item_reader *read)
{
    struct text_pool *scratch = request->reader.memory->scratch;
    const uint32_t count = kafka_read_count(&request->reader);
    const void **items = text_memory(scratch, count, sizeof(*items));
    const void **named = text_memory(scratch, count, sizeof(*named));
    for (uint32_t i = 0; i < count; i++) {
        struct kafka_admin_item *item =
            POOL_NEW(scratch, struct kafka_admin_item, .kind = KAFKA_RESOURCE_TOPIC);
        read(&request->reader, item, form);
        items[i] = item;
        named[i] =
            POOL_NEW(scratch, struct kafka_partition, .topic = item->name, .index = item->kind);
    }
    request->partitions = (struct port_list){named, count};
    return POOL_NEW(scratch,
                    struct kafka_admin_request,
                    .items = {items, count},
                    .is_incremental = form == FORM_OPERATION);
}

static bool read_flag(struct kafka_request *request, int16_t since)
{
    return request->version >= since && byte_reader_u8(&request->reader.bytes) != 0;
}

const void *kafka_read_create_topics(struct kafka_request *request)
{
    struct kafka_admin_request *admin = read_items(request, FORM_VALUE, read_new_topic);
    (void)kafka_read_i32(&request->reader); /* timeout */
    admin->only_validates = read_flag(request, 1);
    return admin;
}

const void *kafka_read_create_partitions(struct kafka_request *request)
{
    struct kafka_admin_request *admin = read_items(request, FORM_NAME, read_growth);
    (void)kafka_read_i32(&request->reader); /* timeout */
    admin->only_validates = read_flag(request, 0);
    return admin;
}

const void *kafka_read_describe_configs(struct kafka_request *request)
{
    const struct kafka_admin_request *admin = read_items(request, FORM_NAME, read_resource);
    (void)read_flag(request, 1); /* wants synonyms */
    return admin;
}

static const void *read_changes(struct kafka_request *request, enum setting_form form)
{
    struct kafka_admin_request *admin = read_items(request, form, read_resource);
    admin->only_validates = read_flag(request, 0);
    return admin;
}

const void *kafka_read_alter_configs(struct kafka_request *request)
{
    return read_changes(request, FORM_VALUE);
}

const void *kafka_read_incremental_alter_configs(struct kafka_request *request)
{
    return read_changes(request, FORM_OPERATION);
}

/* --- responses -------------------------------------------------------------------------------- */

static void write_items(struct kafka_response *response,
                        int16_t throttled_since,
                        void (*write)(struct kafka_response *, const struct kafka_admin_item *))
{
    const struct kafka_admin_response *admin = response->payload_or_null;
    const struct port_list items = admin == NULL ? ((struct port_list){0}) : admin->items;
    if (response->version >= throttled_since) {
        kafka_write_int(&response->writer, 0, 4);
    }
    kafka_write_count(&response->writer, items.count + response->results.count);
    for (uint32_t i = 0; i < response->results.count; i++) {
        const struct kafka_result *failed = response->results.items[i];
        write(response,
              &(struct kafka_admin_item){
                  .name = failed->topic, .kind = failed->index, .error = failed->error});
    }
    for (uint32_t i = 0; i < items.count; i++) {
        write(response, items.items[i]);
    }
}

/* Programs look for the words "already exists". Clients have their own texts for other errors. */
static void write_error(struct kafka_response *response, uint32_t error, int16_t explained_since)
{
    kafka_write_int(&response->writer, error, 2);
    if (response->version >= explained_since && error == BROKER_TOPIC_ALREADY_EXISTS) {
        kafka_write_string(&response->writer, BYTES_LITERAL("The topic already exists."));
    } else if (response->version >= explained_since) {
        kafka_write_null_string(&response->writer);
    }
}

static void write_created(struct kafka_response *response, const struct kafka_admin_item *item)
{
    kafka_write_string(&response->writer, item->name);
    write_error(response, item->error, 1);
}

static void write_grown(struct kafka_response *response, const struct kafka_admin_item *item)
{
    kafka_write_string(&response->writer, item->name);
    write_error(response, item->error, 0);
}

static void write_resource(struct kafka_response *response, const struct kafka_admin_item *item)
{
    write_error(response, item->error, 0);
    kafka_write_int(&response->writer, item->kind, 1);
    kafka_write_string(&response->writer, item->name);
}

static void write_described(struct kafka_response *response, const struct kafka_admin_item *item)
{
    struct kafka_writer *writer = &response->writer;
    write_resource(response, item);
    kafka_write_count(writer, item->settings.count);
    for (uint32_t i = 0; i < item->settings.count; i++) {
        const struct kafka_setting *setting = item->settings.items[i];
        const int64_t source = setting->is_default ? SOURCE_DEFAULT : SOURCE_TOPIC;
        kafka_write_string(writer, setting->name);
        kafka_write_string(writer, setting->value);
        kafka_write_int(writer, false, 1); /* read only */
        kafka_write_int(writer, response->version == 0 ? setting->is_default : source, 1);
        kafka_write_int(writer, false, 1); /* sensitive */
        if (response->version >= 1) {
            kafka_write_count(writer, 0); /* synonyms */
        }
    }
}

void kafka_write_create_topics(struct kafka_response *response)
{
    write_items(response, 2, write_created);
}

void kafka_write_create_partitions(struct kafka_response *response)
{
    write_items(response, 0, write_grown);
}

void kafka_write_describe_configs(struct kafka_response *response)
{
    write_items(response, 0, write_described);
}

void kafka_write_alter_configs(struct kafka_response *response)
{
    write_items(response, 0, write_resource);
}

void kafka_write_incremental_alter_configs(struct kafka_response *response)
{
    kafka_write_alter_configs(response);
}
