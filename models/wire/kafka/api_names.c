#include "models/wire/kafka/api_names.h"

#include "sim/os/words.h"

/* By key, from 0. */
static const char names[] =
    "Produce Fetch ListOffsets Metadata LeaderAndIsr StopReplica UpdateMetadata ControlledShutdown "
    "OffsetCommit OffsetFetch FindCoordinator JoinGroup Heartbeat LeaveGroup SyncGroup "
    "DescribeGroups ListGroups SaslHandshake ApiVersions CreateTopics DeleteTopics DeleteRecords "
    "InitProducerId OffsetForLeaderEpoch AddPartitionsToTxn AddOffsetsToTxn EndTxn WriteTxnMarkers "
    "TxnOffsetCommit DescribeAcls CreateAcls DeleteAcls DescribeConfigs AlterConfigs "
    "AlterReplicaLogDirs DescribeLogDirs SaslAuthenticate CreatePartitions CreateDelegationToken "
    "RenewDelegationToken ExpireDelegationToken DescribeDelegationToken DeleteGroups ElectLeaders "
    "IncrementalAlterConfigs";

const char *kafka_api_name(struct text_pool *texts, int key)
{
    struct bytes rest = bytes_of_text(names);
    for (int i = 0; rest.size > 0; i++) {
        const struct bytes name = words_split(&rest, ' ');
        if (i == key) {
            return text_copy(texts, name);
        }
    }
    return key == KAFKA_CONSUMER_GROUP_HEARTBEAT  ? "ConsumerGroupHeartbeat"
           : key == KAFKA_SHARE_GROUP_HEARTBEAT   ? "ShareGroupHeartbeat (share groups)"
           : key == KAFKA_STREAMS_GROUP_HEARTBEAT ? "StreamsGroupHeartbeat (group.protocol=streams)"
                                                  : text_format(texts, "API %d", key);
}
