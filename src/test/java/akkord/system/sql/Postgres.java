package akkord.system.sql;

import akkord.system.Ports;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A real PostgreSQL on a loopback port, with the collation C. */
final class Postgres implements AutoCloseable {

    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    private final int port = Ports.free();
    private final Path folder;
    private final Path programs;

    /** @param folder an empty one */
    Postgres(Path folder) throws IOException {
        Debian.needs("postgresql", "/usr/bin/pg_createcluster");
        this.folder = Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            programs = versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.exists(bin.resolve("initdb")))
                    .findFirst()
                    .orElseThrow();
        }
        run(
                "initdb",
                "--no-sync",
                "--auth=trust",
                "--username=oracle",
                "--locale=C",
                "--encoding=UTF8",
                "--pgdata=data");
        run(
                "pg_ctl",
                "start",
                "--wait",
                "--timeout=120",
                "--pgdata=data",
                "--log=log",
                "--options=-p " + port
                        + " -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off -c jit=off");
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=oracle");
    }

    @Override
    public void close() {
        run("pg_ctl", "stop", "--wait", "--pgdata=data", "--mode=fast");
    }

    /** PostgreSQL refuses to run as root. */
    private void run(String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root"))
            command.addAll(List.of("/usr/sbin/runuser", "-u", "postgres", "--"));
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        Ran.of(new ProcessBuilder(command).directory(folder.toFile())).succeeded();
    }
}
