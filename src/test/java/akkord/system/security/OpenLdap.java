package akkord.system.security;

import akkord.system.Eventually;
import akkord.system.Ports;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Hashtable;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.BasicAttributes;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/** OpenLDAP on loopback, with StartTLS and LDAPS. Like Active Directory, it accepts a bind with an empty password as an anonymous one. */
@SuppressWarnings("BanJNDI") // the test's own server
public final class OpenLdap implements AutoCloseable {
    private static final String BASE = "dc=example,dc=com";
    private static final String ADMIN = "cn=admin," + BASE;

    private final String url = "ldap://127.0.0.1:" + Ports.free();
    private final String tlsUrl = "ldaps://127.0.0.1:" + Ports.free();
    private final Authority authority;
    private final ServerProcess server;
    private final DirContext admin;

    @SuppressWarnings("JdkObsolete") // JNDI takes a Hashtable
    public OpenLdap(Path folder) throws Exception {
        Debian.needs("ldap-utils", "/usr/bin/ldapsearch");
        for (String library : List.of("libltdl7", "libwrap0")) Debian.needs(library, "/usr/share/doc/" + library);
        Path program = Debian.unpacked("slapd");
        authority = new Authority(Files.createDirectories(folder).resolve("authority"));
        Authority.Issued keys = authority.issue("ldap");
        Path config = Files.writeString(folder.resolve("slapd.conf"), """
                include %1$s/etc/ldap/schema/core.schema
                attributetype ( 1.2.840.113556.1.4.98 NAME 'primaryGroupID' EQUALITY integerMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.27 )
                attributetype ( 1.2.840.113556.1.4.146 NAME 'objectSid' EQUALITY octetStringMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.40 )
                modulepath %1$s/usr/lib/ldap
                moduleload back_mdb
                allow bind_anon_dn
                TLSCertificateFile %2$s
                TLSCertificateKeyFile %3$s
                database mdb
                dbnosync
                directory %4$s
                suffix "%5$s"
                rootdn "%6$s"
                rootpw secret-of-ldap
                """.formatted(
                        program, keys.certificate(), keys.key(), folder, BASE, ADMIN));
        ProcessBuilder command = new ProcessBuilder(
                program + "/usr/sbin/slapd", "-f", config.toString(), "-h", url + " " + tlsUrl, "-d", "stats");
        try (Stream<Path> libraries = Files.list(program.resolve("usr/lib"))) {
            command.environment()
                    .put("LD_LIBRARY_PATH", libraries.map(Path::toString).collect(Collectors.joining(":")));
        }
        server = ServerProcess.start(command, folder.resolve("slapd.log"), "slapd starting");
        Eventually.holds(
                "slapd listens",
                Duration.ofMinutes(1),
                () -> Ran.of(new ProcessBuilder("ldapwhoami", "-x", "-H", url)).exitCode() == 0);
        admin = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.ldap.LdapCtxFactory",
                Context.PROVIDER_URL,
                url,
                Context.SECURITY_PRINCIPAL,
                ADMIN,
                Context.SECURITY_CREDENTIALS,
                "secret-of-ldap")));
        add(BASE, "organization", Map.of("o", "Example", "dc", "example"));
        add("ou=people," + BASE, "organizationalUnit", Map.of());
    }

    /** Returns the settings below {@code akkord.authentication}. */
    public List<String> settings() {
        return List.of(
                "ldap.url=" + url,
                "ldap.ca-file=" + authority.certificate(),
                "ldap.bind-dn=" + ADMIN,
                "ldap.bind-password=secret-of-ldap",
                "ldap.user-base=ou=people," + BASE);
    }

    /** Returns the certificate of the server's authority. */
    public Path authority() {
        return authority.certificate();
    }

    String tlsUrl() {
        return tlsUrl;
    }

    /** Adds a user with the password {@code secret-of-NAME}, as the member of a new group. */
    public void addUser(String name, String group) throws NamingException {
        add(dn(name), "person", Map.of("cn", name, "sn", name, "uid", name, "userPassword", "secret-of-" + name));
        add("cn=" + group + "," + BASE, "groupOfNames", Map.of("member", dn(name)));
    }

    /** Gives the user a new primary group as Active Directory does: the group has a number, and does not list the user. */
    void addPrimaryGroup(String user, String group, int number) throws NamingException {
        add("cn=" + group + "," + BASE, "groupOfNames", Map.of("member", ADMIN, "objectSid", securityId(number)));
        setAttribute(user, "primaryGroupID", Integer.toString(number));
        setAttribute(user, "objectSid", securityId(number + 1000));
    }

    void setAttribute(String user, String name, Object value) throws NamingException {
        admin.modifyAttributes(dn(user), DirContext.REPLACE_ATTRIBUTE, new BasicAttributes(name, value));
    }

    /** Returns S-1-5-21-X-Y-Z-NUMBER. The domain's part has bytes that are not UTF-8, and some that a filter must escape. */
    private static byte[] securityId(int number) {
        return ByteBuffer.allocate(28)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(HexFormat.of().parseHex("010500000000000515000000" + "ff28292a" + "5c80fe00" + "a1b2c3d4"))
                .putInt(number)
                .array();
    }

    public void removeMemberOf(String group) throws NamingException {
        admin.modifyAttributes(
                "cn=" + group + "," + BASE, DirContext.REPLACE_ATTRIBUTE, new BasicAttributes("member", ADMIN));
    }

    void removeUser(String name) throws NamingException {
        admin.destroySubcontext(dn(name));
    }

    /** Returns the log's lines about accepted binds of the user. */
    List<String> binds(String name) throws IOException {
        return server.output()
                .lines()
                .filter(line -> line.contains("BIND dn=\"" + dn(name) + "\" mech="))
                .toList();
    }

    /** Freezes the server until the result is closed. */
    public AutoCloseable freeze() {
        signal("STOP");
        // The other threads run on until one has been scheduled and has taken the signal.
        Path status = Path.of("/proc/" + server.process().pid() + "/status");
        Eventually.holds("slapd is frozen", Duration.ofMinutes(1), () -> Files.readString(status)
                .contains("(stopped)"));
        return () -> signal("CONT");
    }

    private void signal(String name) {
        Ran.of(new ProcessBuilder(
                        "sh", "-c", "kill -" + name + " " + server.process().pid()))
                .succeeded();
    }

    private static String dn(String user) {
        return "uid=" + user + ",ou=people," + BASE;
    }

    private void add(String dn, String type, Map<String, ?> values) throws NamingException {
        BasicAttributes entry = new BasicAttributes("objectClass", type);
        entry.get("objectClass").add("extensibleObject");
        values.forEach(entry::put);
        admin.createSubcontext(dn, entry).close();
    }

    @Override
    public void close() {
        server.close();
    }
}
