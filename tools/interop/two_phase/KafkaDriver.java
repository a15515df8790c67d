// Runs the script on standard input against a single-node Kafka that it starts in a folder, or
// against `sinkproof serve` on a port.
//
// Writes are raw protocol requests, because KafkaProducer refuses to send the wrong ones. Reads go
// through KafkaConsumer. Producer ids are numbered from 1 in order of appearance, as in the model.
import java.io.*;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.SimpleRecord;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Time;

public final class KafkaDriver {
    private static final String HOST = "127.0.0.1";
    private final String address;
    private final Socket socket;
    private final Admin admin;
    private final Map<String, KafkaConsumer<String, String>> consumers = new HashMap<>();
    private final List<Long> producerIds = new ArrayList<>();
    private final boolean isReal;
    private int sequence; // Each sequence has its own topic, group and transactional ids.

    private KafkaDriver(int port, boolean isReal) throws IOException {
        this.isReal = isReal;
        address = HOST + ":" + port;
        socket = new Socket(HOST, port);
        socket.setSoTimeout(60_000);
        admin = Admin.create(Map.of("bootstrap.servers", address));
    }

    private static int startBroker(Path folder) throws IOException {
        int port;
        String controller;
        try (var first = new ServerSocket(0, 1, InetAddress.getByName(HOST));
             var second = new ServerSocket(0, 1, InetAddress.getByName(HOST))) {
            port = first.getLocalPort();
            controller = HOST + ":" + second.getLocalPort();
        }
        String settings = """
            process.roles=broker,controller
            node.id=1
            listeners=PLAINTEXT://%s:%d,CONTROLLER://%s
            controller.listener.names=CONTROLLER
            controller.quorum.voters=1@%3$s
            log.dirs=%s/log
            num.partitions=3
            log.cleaner.enable=false
            log.retention.ms=-1
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=1
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.abort.timed.out.transaction.cleanup.interval.ms=100
            """.formatted(HOST, port, controller, folder);
        Path file = Files.writeString(folder.resolve("server.properties"), settings);
        StorageTool.execute(
            new String[] {"format", "--cluster-id=" + Uuid.randomUuid(), "--config=" + file},
            new PrintStream(OutputStream.nullOutputStream()));
        var properties = new Properties();
        properties.load(new StringReader(settings));
        new KafkaRaftServer(KafkaConfig.fromProps(properties), Time.SYSTEM).startup();
        return port;
    }

    @SuppressWarnings("unchecked")
    private <T extends AbstractResponse> T send(AbstractRequest.Builder<?> builder, int version)
            throws IOException {
        var header = new RequestHeader(builder.apiKey(), (short) version, "sinkproof", 1);
        ByteBuffer body = builder.build((short) version).serializeWithHeader(header);
        int size = body.remaining();
        socket.getOutputStream().write(ByteBuffer.allocate(4 + size).putInt(size).put(body).array());
        var in = new DataInputStream(socket.getInputStream());
        return (T) AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }

    private static String result(AbstractResponse response, String fields) {
        return response.errorCounts().keySet().stream()
            .filter(error -> error != Errors.NONE && error != Errors.OPERATION_NOT_ATTEMPTED)
            .map(Errors::name).findFirst().orElse("OK" + fields);
    }

    private String scoped(String name) {
        return "s" + sequence + "-" + name;
    }

    private TopicPartition partition(String topic, String index) {
        return new TopicPartition(scoped(topic), Integer.parseInt(index));
    }

    private String reset() throws Exception {
        sequence++;
        producerIds.clear();
        if (!isReal) {
            return "OK";
        }
        admin.createTopics(List.of(new NewTopic(scoped("t"), 2, (short) 1))).all().get();
        // These calls retry until the coordinators and the partition leaders are ready.
        admin.fenceProducers(List.of("ready")).all().get();
        admin.listConsumerGroupOffsets("ready").all().get();
        read("read_committed", "t/0");
        return read("read_committed", "t/1");
    }

    private String list(String... states) throws IOException {
        ListTransactionsResponse response = send(new ListTransactionsRequest.Builder(
            new ListTransactionsRequestData().setStateFilters(List.of(states))), 0);
        var ids = new StringBuilder();
        for (var state : response.data().transactionStates()) {
            if (state.transactionalId().startsWith(scoped(""))) {
                ids.append(' ').append(state.transactionalId().substring(scoped("").length()));
            }
        }
        return result(response, ids.toString());
    }

    private String read(String isolation, String resource) {
        var consumer = consumers.computeIfAbsent(isolation, level -> new KafkaConsumer<>(
            Map.of("bootstrap.servers", address, "isolation.level", level, "fetch.max.wait.ms", 1),
            new StringDeserializer(), new StringDeserializer()));
        TopicPartition partition = partition(resource.split("/")[0], resource.split("/")[1]);
        consumer.assign(List.of(partition));
        consumer.seek(partition, 0);
        long end = consumer.endOffsets(List.of(partition)).get(partition);
        var values = new StringBuilder("OK");
        while (consumer.position(partition) < end) {
            consumer.poll(Duration.ofMillis(20)).forEach(record -> values.append(" " + record.value()));
        }
        return values.toString();
    }

    private long producerId(String number) {
        int index = Integer.parseInt(number) - 1;
        return index >= 0 && index < producerIds.size() ? producerIds.get(index) : 1L << 40;
    }

    // InitProducerId TRANSACTIONAL_ID TIMEOUT [WITHOUT_TRANSACTIONS [PRODUCER_ID EPOCH]]
    private String init(String[] words) throws IOException {
        var data = new InitProducerIdRequestData().setTransactionTimeoutMs(Integer.parseInt(words[2]))
            .setTransactionalId(words[1].equals("-") ? null : scoped(words[1]));
        if (words.length > 4) {
            data.setProducerId(producerId(words[4])).setProducerEpoch(Short.parseShort(words[5]));
        }
        InitProducerIdResponse response = send(new InitProducerIdRequest.Builder(data), 4);
        long producer = response.data().producerId();
        if (response.error() == Errors.NONE && !producerIds.contains(producer)) {
            producerIds.add(producer);
        }
        return result(
            response, " " + (producerIds.indexOf(producer) + 1) + " " + response.data().producerEpoch());
    }

    private String produce(String[] words, long producer, short epoch) throws IOException {
        boolean plain = words[1].equals("-");
        SimpleRecord[] records = Arrays.stream(words[7].split(","))
            .map(record -> new SimpleRecord(System.currentTimeMillis(), record.split(":")[1].getBytes()))
            .toArray(SimpleRecord[]::new);
        int first = Integer.parseInt(words[6]);
        MemoryRecords batch = words[2].equals("0") ? MemoryRecords.withRecords(Compression.NONE, records)
            : plain ? MemoryRecords.withIdempotentRecords(Compression.NONE, producer, epoch, first, records)
            : MemoryRecords.withTransactionalRecords(Compression.NONE, producer, epoch, first, records);
        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000)
            .setTransactionalId(plain ? null : scoped(words[1]));
        data.topicData().add(new ProduceRequestData.TopicProduceData().setName(scoped(words[4]))
            .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                .setIndex(Integer.parseInt(words[5])).setRecords(batch))));
        ProduceResponse response = send(ProduceRequest.forCurrentMagic(data), 9);
        var topic = response.data().responses().iterator().next();
        return result(response, " " + topic.partitionResponses().get(0).baseOffset());
    }

    private String describe(TopicPartition partition) throws Exception {
        var producers = new StringBuilder("OK");
        for (var state : admin.describeProducers(List.of(partition)).partitionResult(partition).get()
                .activeProducers()) {
            producers.append(" %d:%d:%d:%d".formatted(producerIds.indexOf(state.producerId()) + 1,
                state.producerEpoch(), state.lastSequence(), state.currentTransactionStartOffset().orElse(-1)));
        }
        return producers.toString();
    }

    private String fetchOffset(String group, TopicPartition partition) throws IOException {
        OffsetFetchResponse response =
            send(new OffsetFetchRequest.Builder(group, true, List.of(partition), false), 7);
        long offset = response.partitionDataMap(group).get(partition).offset;
        return result(response, " " + partition.partition() + " " + Math.max(offset, 0));
    }

    // METHOD TRANSACTIONAL_ID PRODUCER_ID EPOCH ...
    private String asProducer(String[] words) throws IOException {
        String id = scoped(words[1]);
        long producer = producerId(words[2]);
        short epoch = Short.parseShort(words[3]);
        if (words[0].equals("Produce")) {
            return produce(words, producer, epoch);
        }
        AbstractRequest.Builder<?> builder = switch (words[0]) {
            case "AddPartitionsToTxn" -> AddPartitionsToTxnRequest.Builder.forClient(
                id, producer, epoch,
                Arrays.stream(words[5].split(",")).map(each -> partition(words[4], each)).toList());
            case "AddOffsetsToTxn" -> new AddOffsetsToTxnRequest.Builder(
                new AddOffsetsToTxnRequestData().setTransactionalId(id).setProducerId(producer)
                    .setProducerEpoch(epoch).setGroupId(scoped(words[4])));
            case "TxnOffsetCommit" -> new TxnOffsetCommitRequest.Builder(
                id, scoped(words[4]), producer, epoch,
                Map.of(partition("t", words[5].split(":")[0]),
                    new TxnOffsetCommitRequest.CommittedOffset(
                        Long.parseLong(words[5].split(":")[1]), "", Optional.empty())));
            case "EndTxn" -> new EndTxnRequest.Builder(
                new EndTxnRequestData().setTransactionalId(id).setProducerId(producer)
                    .setProducerEpoch(epoch).setCommitted(words[4].equals("1")));
            default -> throw new IllegalArgumentException(words[0]);
        };
        return result(send(builder, 3), "");
    }

    private String run(String[] words) throws Exception {
        // Without an injected lag the model writes markers at once, so wait for the broker's.
        var preparing = new ListTransactionsRequest.Builder(
            new ListTransactionsRequestData().setStateFilters(List.of("PrepareCommit", "PrepareAbort")));
        while (sequence > 0
                && !this.<ListTransactionsResponse>send(preparing, 0).data().transactionStates().isEmpty()) {
            Thread.sleep(2);
        }
        return switch (words[0]) {
            case "reset" -> reset();
            case "read" -> read(words[1], words[2]);
            case "wait" -> {
                Thread.sleep(Long.parseLong(words[1]));
                yield "OK";
            }
            case "InitProducerId" -> init(words);
            case "DescribeProducers" -> describe(partition(words[1], words[2]));
            case "address" -> address;
            case "ListTransactions" -> words[1].equals("1") ? list("Ongoing", "Empty") : list("Ongoing");
            case "OffsetFetch" -> fetchOffset(scoped(words[1]), partition("t", words[2]));
            default -> asProducer(words);
        };
    }

    public static void main(String[] arguments) {
        int status = 0;
        try {
            var driver = arguments[0].matches("[0-9]+")
                ? new KafkaDriver(Integer.parseInt(arguments[0]), false)
                : new KafkaDriver(startBroker(Path.of(arguments[0])), true);
            var in = new BufferedReader(new InputStreamReader(System.in));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println(driver.run(line.split(" ")));
            }
        } catch (Throwable error) {
            error.printStackTrace();
            status = 1;
        }
        Runtime.getRuntime().halt(status); // The broker's data is temporary.
    }
}
