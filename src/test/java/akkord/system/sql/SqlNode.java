package akkord.system.sql;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.client.Admin;
import akkord.client.Akkord;
import akkord.client.Producer;
import akkord.client.ProducerRecord;
import akkord.system.Ports;
import akkord.system.RunningNode;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** One node with the SQL port, which all tests of a run share. Each test uses topics of its own. */
final class SqlNode implements AutoCloseable {

    /** The other lane of tests would starve a process of lower priority. */
    static final String SAME_PRIORITY = "-Dakkord.sql.niceness=0";

    /** Gives test methods and constructors the node. */
    static final class Shared implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == SqlNode.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).getOrComputeIfAbsent(SqlNode.class);
        }
    }

    final int port = Ports.free();
    final RunningNode process;
    final Akkord client;
    private final Path folder;

    SqlNode() throws IOException {
        folder = Files.createTempDirectory("akkord-sql");
        process = RunningNode.start(
                folder.resolve("data"),
                "--sql-port=" + port,
                SAME_PRIORITY,
                "-Dakkord.sql.discovery-records-max=3000",
                // Tests write records with old timestamps.
                "-Dbroker.log.retention.ms=-1",
                "-Dbroker.log.cleaner.backoff.ms=500");
        client = Akkord.at(process.server());
    }

    /** @param options of the JDBC URL */
    Connection connect(String options) throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/akkord?user=akkord&" + options);
    }

    /** A topic with one partition and these values. */
    void topic(String name, String... values) throws Exception {
        create(name, 1);
        write(Stream.of(values)
                .map(value -> ProducerRecord.of(name, value.replace('\'', '"')))
                .toList());
    }

    void create(String name, int partitions) throws InterruptedException {
        try (Admin admin = client.admin()) {
            admin.createTopic(name, partitions);
        }
    }

    void write(List<ProducerRecord> records) throws Exception {
        write(client, records);
    }

    static void write(Akkord client, List<ProducerRecord> records) throws Exception {
        try (Producer producer = client.producer()) {
            List<CompletableFuture<?>> written = new ArrayList<>();
            for (ProducerRecord record : records) written.add(producer.send(record));
            for (CompletableFuture<?> one : written) one.get();
        }
    }

    /** @param bytesPerSecond null removes the quota */
    void limit(String clientId, String quota, @Nullable Double bytesPerSecond) throws Exception {
        ClientQuotaEntity entity = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId));
        try (var admin = AdminClient.create(Map.of("bootstrap.servers", process.kafkaServer()))) {
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            entity, List.of(new ClientQuotaAlteration.Op(quota, bytesPerSecond)))))
                    .all()
                    .get();
        }
    }

    /** A client of libpq, set up for this node. */
    ProcessBuilder libpq(String... command) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("PGHOST", "127.0.0.1");
        builder.environment().put("PGPORT", Integer.toString(port));
        return builder;
    }

    static String utf8(String bytesAsLatin1) {
        return new String(bytesAsLatin1.getBytes(java.nio.charset.StandardCharsets.ISO_8859_1), UTF_8);
    }

    @Override
    public void close() throws IOException {
        List<ProcessHandle> engines = ProcessHandle.of(process.pid()).stream()
                .flatMap(ProcessHandle::children)
                .toList();
        process.close();
        engines.forEach(ProcessHandle::destroyForcibly);
        akkord.system.Eventually.holds("the folder is deleted", java.time.Duration.ofSeconds(30), () -> {
            MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
            return true;
        });
    }
}
