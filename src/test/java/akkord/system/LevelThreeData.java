package akkord.system;

import static akkord.system.ClusterContents.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.security.SecuredSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** The stored forms that 0.2.0 added: committed, aborted and open transactions, compacted segments, a user, an ACL and a quota. */
final class LevelThreeData {

    private static final String ACCOUNTS = "accounts";
    private static final String TRANSFERS = "pending-transfers";
    private static final String GROUP = "accountants";
    private static final TopicPartition READ = new TopicPartition(TRANSFERS, 0);
    private static final String USER = "alice";
    private static final String PASSWORD = "secret-of-alice";
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, ACCOUNTS, PatternType.LITERAL),
            new AccessControlEntry("User:" + USER, "*", AclOperation.READ, AclPermissionType.ALLOW));
    private static final ClientQuotaEntity LIMITED = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, USER));
    private static final String QUOTA = "consumer_byte_rate";
    private static final double BYTES_A_SECOND = 1_000_000;

    /** Of {@link #ACCOUNTS}, compacted: the last committed value of each key, and the tombstone of a deleted one. */
    private static final String[] BALANCES = {"ada 2", null, "cy 1"};

    private final ClusterContents cluster;

    LevelThreeData(ClusterContents cluster) {
        this.cluster = cluster;
    }

    /** Options of a node that enforces ACLs on a second listener with SCRAM, and keeps tombstones however old its data gets. */
    static String[] withOptions(String... others) {
        Stream<String> own = Stream.of(
                "-Dakkord.cluster.secret=" + SecuredSettings.CLUSTER_SECRET,
                "-Dbroker.authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "-Dbroker.super.users=User:ANONYMOUS",
                "-Dbroker.listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                "-Dbroker.inter.broker.listener.name=PLAINTEXT",
                "-Dbroker.sasl.enabled.mechanisms=SCRAM-SHA-512",
                "-Dbroker.log.cleaner.backoff.ms=50",
                "-Dbroker.log.cleaner.delete.retention.ms="
                        + Duration.ofDays(36_500).toMillis());
        return Stream.concat(Stream.of(others), own).distinct().toArray(String[]::new);
    }

    void write() throws Exception {
        cluster.create(
                ACCOUNTS, 1, Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        cluster.create(TRANSFERS, 1, Map.of());
        try (KafkaProducer<String, String> producer = cluster.producer("transactional.id", GROUP);
                KafkaConsumer<String, String> outsider = cluster.consumer("group.id", GROUP)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(ACCOUNTS, "ada", "ada 1"));
            producer.send(new ProducerRecord<>(ACCOUNTS, "bo", "bo 1"));
            producer.flush();
            producer.commitTransaction();

            producer.beginTransaction();
            producer.send(new ProducerRecord<>(ACCOUNTS, "ada", "ada 2"));
            producer.send(new ProducerRecord<>(ACCOUNTS, "bo", null));
            producer.send(new ProducerRecord<>(TRANSFERS, "committed"));
            producer.sendOffsetsToTransaction(Map.of(READ, new OffsetAndMetadata(1)), outsider.groupMetadata());
            producer.commitTransaction();

            producer.beginTransaction();
            producer.send(new ProducerRecord<>(ACCOUNTS, "ada", "aborted"));
            producer.send(new ProducerRecord<>(TRANSFERS, "aborted")).get();
            producer.abortTransaction();

            producer.beginTransaction();
            producer.send(new ProducerRecord<>(ACCOUNTS, "cy", "cy 1"));
            producer.flush();
            producer.commitTransaction();

            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TRANSFERS, "left open")).get();
            producer.sendOffsetsToTransaction(Map.of(READ, new OffsetAndMetadata(2)), outsider.groupMetadata());
            // an orderly close would abort the transaction
            producer.close(Duration.ZERO);
        }
        Eventually.holds(
                "the accounts are compacted",
                PATIENCE,
                () -> cluster.values(ACCOUNTS).size() == BALANCES.length);

        SecuredSettings.addUser(cluster.admin, USER, PASSWORD);
        cluster.admin.createAcls(List.of(ACL)).all().get();
        cluster.admin
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        LIMITED, List.of(new ClientQuotaAlteration.Op(QUOTA, BYTES_A_SECOND)))))
                .all()
                .get();
    }

    /** Checks all that was written, then fences the open transaction and commits another one. */
    void checkAndContinue() throws Exception {
        checkAndContinue(List.of());
    }

    /** As {@link #checkAndContinue()}, in a copy. A snapshot or a mirror keeps the values that it took before their compaction. */
    void checkRestoredAndContinue() throws Exception {
        checkAndContinue(List.of("ada 1", "bo 1"));
    }

    private void checkAndContinue(List<String> uncompacted) throws Exception {
        assertThat(cluster.admin.describeAcls(AclBindingFilter.ANY).values().get())
                .containsExactly(ACL);
        assertThat(cluster.admin
                        .describeClientQuotas(ClientQuotaFilter.all())
                        .entities()
                        .get())
                .isEqualTo(Map.of(LIMITED, Map.of(QUOTA, BYTES_A_SECOND)));
        try (ClusterContents asUser = loggedIn()) {
            assertThat(asUser.values(ACCOUNTS).stream()
                            .dropWhile(value -> value != null && uncompacted.contains(value)))
                    .containsExactly(BALANCES);
            assertThatThrownBy(() -> asUser.admin
                            .describeTopics(List.of(TRANSFERS))
                            .allTopicNames()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }

        try (KafkaProducer<String, String> producer = cluster.producer("transactional.id", GROUP)) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TRANSFERS, "after the upgrade"));
            producer.flush();
            producer.commitTransaction();
        }
        Eventually.holds("the commit is visible", PATIENCE, () -> cluster.values(TRANSFERS)
                .contains("after the upgrade"));
        assertThat(cluster.values(TRANSFERS)).containsExactly("committed", "after the upgrade");
        assertThat(cluster.committed(GROUP).get(READ).offset()).isOne();
    }

    private ClusterContents loggedIn() throws Exception {
        return new ClusterContents(
                SecuredSettings.listeners(cluster.admin, 1).get("SASL_PLAINTEXT"),
                Map.of(
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "SCRAM-SHA-512",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                                .formatted(USER, PASSWORD)));
    }
}
