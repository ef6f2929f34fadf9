package akkord.system;

import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreSettings;
import akkord.system.kafka.CondaForge;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** SeaweedFS from conda-forge as an S3 server on the loopback address, with one bucket. */
final class SeaweedFs implements AutoCloseable {

    static final String BUCKET = "records";

    private static final String ACCESS_KEY = "test-access-key";
    private static final String SECRET_KEY = "test-secret-key";
    private static final String IDENTITIES = """
            {"identities": [{"name": "test", "credentials": [{"accessKey": "%s", "secretKey": "%s"}],
              "actions": ["Admin", "Read", "Write", "List"]}]}""";

    private final int port = Ports.free();
    private final Process process;

    SeaweedFs(Path folder) throws IOException {
        Debian.needs("curl", "/usr/bin/curl");
        Path weed = CondaForge.installed("seaweedfs-4.18", "seaweedfs=4.18").resolve("weed");
        Files.createDirectories(folder);
        Path identities = Files.writeString(folder.resolve("s3.json"), IDENTITIES.formatted(ACCESS_KEY, SECRET_KEY));
        List<String> command = new ArrayList<>(List.of(
                weed.toString(),
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=50",
                "-s3",
                "-s3.config=" + identities,
                "-s3.port.iceberg=0",
                "-s3.port=" + port,
                "-s3.port.grpc=" + Ports.free()));
        for (String part : List.of("master", "volume", "filer"))
            command.addAll(List.of("-" + part + ".port=" + Ports.free(), "-" + part + ".port.grpc=" + Ports.free()));
        process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("weed.log").toFile())
                .start();
        try {
            Eventually.holds("SeaweedFS has made the bucket", TieredTopic.PATIENCE, this::makesBucket);
        } catch (AssertionError notStarted) {
            close();
            throw notStarted;
        }
    }

    private boolean makesBucket() {
        return Ran.of(new ProcessBuilder(
                                "curl",
                                "-sf",
                                "--noproxy",
                                "*",
                                "-X",
                                "PUT",
                                "--aws-sigv4",
                                "aws:amz:us-east-1:s3",
                                "--user",
                                ACCESS_KEY + ":" + SECRET_KEY,
                                "-H",
                                "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                                endpoint() + "/" + BUCKET))
                        .exitCode()
                == 0;
    }

    String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** With explicit keys, region and endpoint, and without the lookup of instance metadata, the SDK asks nothing but this server. */
    List<String> nodeOptions() {
        return nodeOptions(endpoint());
    }

    /** @param endpoint of a proxy for this server */
    List<String> nodeOptions(String endpoint) {
        return List.of(
                "-Dakkord.store.bucket=" + BUCKET,
                "-Dakkord.store.endpoint=" + endpoint,
                "-Dakkord.store.region=us-east-1",
                "-Dakkord.store.access-key-id=" + ACCESS_KEY,
                "-Dakkord.store.secret-access-key=" + SECRET_KEY);
    }

    /** The same for the catalog of an Iceberg reader. */
    Map<String, String> readerSettings() {
        return Map.of(
                "s3.endpoint",
                endpoint(),
                "s3.access-key-id",
                ACCESS_KEY,
                "s3.secret-access-key",
                SECRET_KEY,
                "s3.path-style-access",
                "true",
                "s3.region",
                "us-east-1",
                "client.region",
                "us-east-1");
    }

    ObjectStore open(String bucket, String secretKey) throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        return new StoreSettings(
                        "",
                        bucket,
                        "",
                        endpoint(),
                        "us-east-1",
                        ACCESS_KEY,
                        secretKey,
                        Duration.ofSeconds(30),
                        StoreSettings.BucketOptions.NONE)
                .open();
    }

    ObjectStore open(String bucket) throws IOException {
        return open(bucket, SECRET_KEY);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
