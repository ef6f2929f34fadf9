package akkord.sharding.cli;

import akkord.protocol.config.TextFile;
import akkord.sharding.client.ClientSecurity;
import akkord.sharding.client.ServerAddress;
import java.io.Console;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The options for TLS and authentication. No secret is passed as an argument, because other users of the machine can
 * read arguments.
 */
@Command
final class SecurityOptions {

    @Option(
            names = "--tls",
            description = "Use TLS, trusting the authorities that Java trusts (or set $AKKORD_TLS to true).")
    private boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            defaultValue = "${env:AKKORD_TLS_CA}",
            description = "Use TLS, trusting the certificates in this file (default: $AKKORD_TLS_CA).")
    private @Nullable Path authorities;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            defaultValue = "${env:AKKORD_TLS_CERT}",
            description =
                    "This client's certificate (default: $AKKORD_TLS_CERT). Files are PEM, or .p12, .pfx or .jks with the password in $AKKORD_TLS_PASSWORD.")
    private @Nullable Path certificate;

    @Option(
            names = "--tls-key",
            paramLabel = "FILE",
            defaultValue = "${env:AKKORD_TLS_KEY}",
            description =
                    "Its key, if that is in another file (default: $AKKORD_TLS_KEY). $AKKORD_TLS_PASSWORD opens an encrypted one.")
    private @Nullable Path key;

    @Option(
            names = "--user",
            paramLabel = "NAME",
            defaultValue = "${env:AKKORD_USER}",
            description = "Log in as this user (default: $AKKORD_USER).")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description =
                    "Has the user's password (default: $AKKORD_PASSWORD is the password, or $AKKORD_PASSWORD_FILE has it, or it is asked for).")
    private @Nullable Path passwordFile;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "Log in with the bearer token in this file (default: $AKKORD_TOKEN is the token).")
    private @Nullable Path tokenFile;

    @Option(names = "--client-id", paramLabel = "ID", description = "The name by which quotas know this client.")
    private @Nullable String clientId;

    private @Nullable ClientSecurity chosen;

    /** Asks for a password at most once. */
    synchronized ClientSecurity security(List<ServerAddress> servers) {
        if (chosen == null) {
            ClientSecurity security = withCredentials(encryption(), servers);
            chosen = clientId == null ? security : security.withClientId(clientId);
        }
        return chosen;
    }

    ClientSecurity encryption() {
        if (key != null && certificate == null) throw new CommandFailedException("--tls-key needs --tls-cert.");
        if (!tls && !Boolean.parseBoolean(System.getenv("AKKORD_TLS")) && authorities == null && certificate == null)
            return ClientSecurity.NONE;
        String password = System.getenv().getOrDefault("AKKORD_TLS_PASSWORD", "");
        ClientSecurity security = ClientSecurity.NONE.withTls();
        if (authorities != null)
            security = isStore(authorities)
                    ? security.withTrustStore(authorities, password)
                    : security.withAuthorities(authorities);
        if (certificate == null) return security;
        return isStore(certificate)
                ? security.withKeyStore(certificate, password)
                : security.withCertificate(certificate, key == null ? certificate : key, password);
    }

    private static boolean isStore(Path file) {
        return file.toString().matches("(?i).*\\.(p12|pfx|jks)");
    }

    private ClientSecurity withCredentials(ClientSecurity security, List<ServerAddress> servers) {
        Path renewable = tokenFile;
        if (renewable != null) {
            String first = firstLine(renewable);
            // a pipe can be read only once
            return security.withToken(() -> Files.isRegularFile(renewable) ? firstLine(renewable) : first);
        }
        if (user != null && !user.isEmpty()) return security.withPassword(user, password(user));
        if (passwordFile != null) throw new CommandFailedException("--password-file needs --user.");
        String token = System.getenv("AKKORD_TOKEN");
        if (token != null && !token.isEmpty()) return security.withToken(() -> token);
        SavedLogin saved = new SavedLogin(servers, security);
        if (!saved.exists()) return security;
        // Reports an expired login before the first call.
        saved.token();
        return security.withToken(saved::token);
    }

    private String password(String name) {
        if (passwordFile != null) return firstLine(passwordFile);
        String given = System.getenv("AKKORD_PASSWORD");
        if (given != null) return given;
        String file = System.getenv("AKKORD_PASSWORD_FILE");
        if (file != null) return firstLine(Path.of(file));
        Console console = System.console();
        char[] typed = console == null ? null : console.readPassword("Password of %s: ", name);
        if (typed == null)
            throw new CommandFailedException(
                    "User " + name + " needs a password: give --password-file, or set AKKORD_PASSWORD.");
        return new String(typed);
    }

    private static String firstLine(Path file) {
        try {
            return TextFile.read(file)
                    .lines()
                    .findFirst()
                    .orElseThrow(() -> new CommandFailedException("The file " + file + " is empty."));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
