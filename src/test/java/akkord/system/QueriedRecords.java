package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** What Kafka's own producer has written, in every codec and in transactions, is found on the command line. */
final class QueriedRecords {

    private static final int RECORDS = 40;

    private final RunningNode node;

    QueriedRecords(RunningNode node) {
        this.node = node;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", node.kafkaServer());
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    private void write(String topic, String codec) {
        try (KafkaProducer<String, String> producer = producer(Map.of("compression.type", codec, "linger.ms", 20))) {
            for (int i = 0; i < RECORDS; i++) {
                ProducerRecord<String, String> record =
                        new ProducerRecord<>(topic, i % 3, (long) i, "key-" + i, "value " + i + " in " + codec);
                record.headers().add("codec", codec.getBytes(StandardCharsets.UTF_8));
                producer.send(record);
            }
        }
    }

    private String find(String... conditions) {
        String[] command = new String[conditions.length + 1];
        command[0] = "query";
        System.arraycopy(conditions, 0, command, 1, conditions.length);
        return node.run(command).succeeded().out();
    }

    void areFound() {
        byAnyCondition();
        onlyIfCommitted();
        whatCannotBeAskedIsRefused();
    }

    private void byAnyCondition() {
        // The records have timestamps of 1970.
        node.run("topic", "create", "searched", "--partitions", "3", "--config=retention.ms=-1")
                .succeeded();
        List<String> codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
        codecs.forEach(codec -> write("searched", codec));

        assertThat(find("searched", "--key", "key-7").lines())
                .containsExactlyElementsOf(
                        codecs.stream().map(codec -> "value 7 in " + codec).toList());
        assertThat(find("searched", "--key-prefix", "key-3", "--header", "codec=lz4", "--format", "%k ")
                        .split(" "))
                .containsExactlyInAnyOrder(
                        "key-3", "key-30", "key-31", "key-32", "key-33", "key-34", "key-35", "key-36", "key-37",
                        "key-38", "key-39");
        assertThat(find("searched", "--contains", "value 12 in z", "--format", "%p/%o %t %k %v %h"))
                .matches("0/\\d+ 12 key-12 value 12 in zstd codec=zstd");
        assertThat(find("searched", "--since", "38", "--until", "39", "--header", "codec=gzip", "--json"))
                .contains("\"topic\":\"searched\",\"partition\":2,", "\"key\":\"key-38\"");
        assertThat(find("searched", "--newest-first", "--max", "6", "--format", "%t "))
                .isEqualTo("39 38 37 36 35 34 ");
        assertThat(find("searched", "--partition", "1", "--offset", "2..3", "--format", "%o "))
                .isEqualTo("2 3 ");
        assertThat(find("searched", "--contains", "VALUE 12 In Z", "--ignore-case"))
                .isEqualTo("value 12 in zstd\n");
        assertThat(find("searched", "--key", "nobody")).isEmpty();
    }

    private void onlyIfCommitted() {
        node.run("topic", "create", "undone", "--partitions", "1").succeeded();
        try (KafkaProducer<String, String> producer = producer(Map.of("transactional.id", "finder"))) {
            producer.initTransactions();
            for (String outcome : List.of("aborted", "committed", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("undone", "k", outcome));
                producer.flush();
                if (outcome.equals("aborted")) producer.abortTransaction();
                if (outcome.equals("committed")) producer.commitTransaction();
            }
            assertThat(find("undone", "--key", "k")).isEqualTo("committed\n");
            assertThat(find("undone", "--key", "k", "--newest-first")).isEqualTo("committed\n");
            assertThat(find("undone", "--uncommitted")).isEqualTo("aborted\ncommitted\nopen\n");
            producer.abortTransaction();
        }
    }

    private void whatCannotBeAskedIsRefused() {
        node.run("query", "nowhere", "--key", "k").refused("there is no topic \"nowhere\"");
        for (String wrong : List.of("--offset=9..5", "--offset=x", "--since=yesterday", "--max=0", "--format=%z"))
            node.run("query", "nowhere", wrong).misused(wrong.split("=")[1]);
    }
}
