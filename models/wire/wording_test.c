/* link: product */
#include "models/wire/wording.h"

#include "sinks/base/test.h"
#include "sinks/port/bigquery.h"

static void a_message_names_the_resource_as_its_service_does(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    const char *table = "projects/shop/datasets/{1}/tables/fares";
    assert_string_equal(
        text_copy(&texts,
                  wording_of_error(&texts, &bigquery_insert_all_method, PORT_NOT_FOUND, table)),
        "Not found: Table shop:{1}.fares");
    assert_int_equal(wording_of_error(&texts, &bigquery_query_method, PORT_NOT_FOUND, table).size,
                     0);
    assert_string_equal(text_copy(&texts, wording_fill(&texts, "{1}:{3}.", "projects/p")), "p:.");
    text_pool_fini(&texts);
}

TEST_MAIN(wording, cmocka_unit_test(a_message_names_the_resource_as_its_service_does))
