package akkord.sharding;

import akkord.protocol.config.PrivateFiles;
import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.User;
import akkord.protocol.security.authentication.Nonces;
import akkord.protocol.security.tls.CertificateAuthority;
import akkord.sharding.cli.CommandFailedException;
import com.google.common.net.InetAddresses;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of a secured cluster: certificates, the cluster secret, an administrator, and the settings of nodes and clients. */
record SecureFolder(Path folder) {
    static final String DEFAULT = "secure";
    static final String OPTION =
            "Use TLS, logins and ACLs, with the files in this folder (default: secure). They are generated if it is missing.";
    static final String NOT_WITH_CONFIG =
            "--secure has its own settings file: leave --config out, and add your settings to akkord.conf in that folder.";

    private static final String CONFIG = "akkord.conf";
    private static final String PASSWORD = "admin.password";

    /** The files that a node reads. The authority's key and the administrator's password are not among them. */
    private static final List<String> NODE_FILES = List.of("ca.pem", "node.pem", "cluster.secret", CONFIG);

    SecureFolder {
        folder = folder.toAbsolutePath().normalize();
        if (folder.toString().contains(","))
            throw new CommandFailedException("The path of a key store cannot contain a comma: " + folder + ".");
    }

    Path config() {
        return folder.resolve(CONFIG);
    }

    boolean exists() {
        return Files.exists(config());
    }

    ClientFiles clients() {
        return new ClientFiles(folder);
    }

    /** Says where the administrator's password is. */
    String instructions() {
        if (!Files.exists(folder.resolve(PASSWORD)))
            return "the password of the user admin is in " + PASSWORD + " of the folder that was generated first";
        return "the user admin has the password in " + folder.resolve(PASSWORD) + "; for commands, run: . "
                + clients().commands();
    }

    /**
     * Writes new files, and returns a sentence that says so.
     *
     * @param hosts the names that clients connect to
     * @param moreSettings lines for the nodes' settings
     */
    String generate(List<String> hosts, int kafkaPort, int grpcPort, String moreSettings) {
        for (String host : hosts)
            if (!InetAddresses.isInetAddress(host) && !host.matches("[\\w.-]{1,253}"))
                throw new CommandFailedException("\"" + host + "\" is no host name or IP address.");
        try {
            write(files(hosts, kafkaPort, grpcPort, moreSettings));
            return "wrote certificates, secrets and settings to " + folder;
        } catch (IOException | GeneralSecurityException failed) {
            throw new CommandFailedException("Cannot write the folder " + folder + ": " + failed.getMessage() + ".");
        }
    }

    /** Copies the files that a node reads into the subfolder {@code node}, and returns that. */
    Path copyNodeFiles() {
        SecureFolder node = new SecureFolder(folder.resolve("node"));
        try {
            Map<String, String> files = new LinkedHashMap<>();
            for (String name : NODE_FILES) files.put(name, Files.readString(folder.resolve(name)));
            node.write(files);
            return node.folder;
        } catch (IOException failed) {
            throw new CommandFailedException(
                    "Cannot write the folder " + node.folder + ": " + failed.getMessage() + ".");
        }
    }

    private void write(Map<String, String> files) throws IOException {
        PrivateFiles.createFolders(folder);
        for (String name : files.keySet())
            if (Files.exists(folder.resolve(name)))
                throw new IOException("it already has " + name + ", but no " + CONFIG);
        Path ignored = folder.resolve(".gitignore");
        if (!Files.exists(ignored)) Files.writeString(ignored, isEmpty() ? "*\n" : patterns(files));
        // A temporary file is readable only by its owner.
        for (Map.Entry<String, String> file : files.entrySet())
            Files.move(
                    Files.writeString(Files.createTempFile(folder, "new", ".tmp"), file.getValue()),
                    folder.resolve(file.getKey()));
    }

    private boolean isEmpty() throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.findAny().isEmpty();
        }
    }

    private static String patterns(Map<String, String> files) {
        return files.keySet().stream().map(name -> "/" + name + "\n").collect(Collectors.joining());
    }

    /** The node's settings come last, since they mark the folder as complete. */
    private Map<String, String> files(List<String> hosts, int kafkaPort, int grpcPort, String moreSettings)
            throws GeneralSecurityException {
        CertificateAuthority authority = new CertificateAuthority(Instant.now());
        String authorityPem = authority.certificatePem();
        String password = Nonces.next().substring(0, 32);
        Map<String, String> files = new LinkedHashMap<>();
        files.put("ca.pem", authorityPem);
        files.put("ca.key", authority.keyPem());
        files.put(
                "node.pem",
                authority.issue(Stream.concat(hosts.stream(), Stream.of("localhost", "127.0.0.1", "::1"))
                        .distinct()
                        .toList()));
        files.put("cluster.secret", Nonces.next() + "\n");
        files.put(PASSWORD, password + "\n");
        files.putAll(clients().texts(hosts, kafkaPort, grpcPort, password, authorityPem));
        files.put(CONFIG, nodeSettings(password) + moreSettings);
        return files;
    }

    private static String nodeSettings(String password) {
        String hashes = User.withPassword("admin", password).credentials().stream()
                .map(ScramCredential::encoded)
                .map(ConfigUtil::quoteString)
                .collect(Collectors.joining("\n  "));
        return """
                # The settings of `akkord start --secure`. They win over application.conf. CONFIG_FOLDER is the folder of this file.

                akkord.cluster.secret-file = ${CONFIG_FOLDER}/cluster.secret
                akkord.security.audit-topic = true

                akkord.security.first-user.name = admin
                akkord.security.first-user.password-hashes = [
                  %s
                ]

                broker {
                  inter.broker.listener.name = SASL_SSL
                  sasl.enabled.mechanisms = "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN"
                  ssl.keystore { type = PEM, location = ${CONFIG_FOLDER}/node.pem }
                  ssl.truststore { type = PEM, location = ${CONFIG_FOLDER}/ca.pem }
                  authorizer.class.name = org.apache.kafka.metadata.authorizer.StandardAuthorizer
                  super.users = "User:admin"
                }
                """.formatted(hashes);
    }
}
