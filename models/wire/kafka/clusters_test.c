/* The topics of several clusters in one model.
 * link: models/wire/kafka/clusters
 * link: sim/os/text sim/os/words sim/os/buffer sim/os/escape
 */
#include "models/wire/kafka/clusters.h"

#include "sinks/base/test.h"

static void only_a_name_that_another_cluster_has_is_changed(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct kafka_clusters clusters = {0};
    const struct kafka_listener east = {.address = 9092, .clusters_or_null = &clusters};
    const struct kafka_listener west = {.address = KAFKA_CLUSTER_PORT + 1,
                                        .clusters_or_null = &clusters};
    const struct bytes orders = BYTES_LITERAL("orders");
    const struct bytes sums = BYTES_LITERAL("sums");
    assert_bytes_equal(kafka_topic_in_model(&pool, east, orders), orders);
    assert_bytes_equal(kafka_topic_in_model(&pool, west, sums), sums);
    const struct bytes copy = kafka_topic_in_model(&pool, west, orders);
    assert_bytes_equal(copy, BYTES_LITERAL("orders.cluster-2"));

    assert_bytes_equal(kafka_topic_for_client(west, copy), orders);
    assert_bytes_equal(kafka_topic_for_client(east, orders), orders);
    assert_null(kafka_topic_for_client(east, copy).data);
    assert_null(kafka_topic_for_client(east, sums).data);
    assert_null(kafka_topic_for_client(west, orders).data);
    assert_bytes_equal(kafka_topic_for_client(west, BYTES_LITERAL("new")), BYTES_LITERAL("new"));
    kafka_clusters_fini(&clusters);
    text_pool_fini(&pool);
}

TEST_MAIN(clusters, TEST(only_a_name_that_another_cluster_has_is_changed))
