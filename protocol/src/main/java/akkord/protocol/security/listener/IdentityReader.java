package akkord.protocol.security.listener;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.ListenerConfig;
import akkord.protocol.config.TextFile;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.authentication.AuthenticationBounds;
import akkord.protocol.security.authentication.Directory;
import akkord.protocol.security.authentication.DirectoryLogins;
import akkord.protocol.security.authentication.IdentitySources;
import akkord.protocol.security.authentication.JsonHttp;
import akkord.protocol.security.authentication.OpenIdProvider;
import akkord.protocol.security.authentication.UserNames;
import akkord.protocol.security.authentication.UserSource;
import akkord.protocol.security.directory.HttpDirectory;
import akkord.protocol.security.directory.LdapConnections;
import akkord.protocol.security.directory.LdapDirectory;
import akkord.protocol.security.directory.LdapSettings;
import akkord.protocol.security.tls.TlsContexts;
import akkord.protocol.security.tls.TlsSettings;
import com.google.common.base.Suppliers;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds a node's sources of users from {@code akkord.authentication}. A setting that cannot be used throws IllegalArgumentException with its name. */
final class IdentityReader {
    private static final Logger LOG = LoggerFactory.getLogger(IdentityReader.class);
    private static final String BLOCK = "akkord.authentication";

    private final Config own;
    private final AuthenticationBounds bounds;
    private final Map<UserSource, DirectoryLogins> directories = new EnumMap<>(UserSource.class);
    private final @Nullable OpenIdProvider openId;
    private final Set<UserSource> used = EnumSet.noneOf(UserSource.class);
    private final Set<String> configuredUsers = new HashSet<>();

    IdentityReader(Config config, BrokerSettings broker) {
        own = config.getConfig(BLOCK);
        bounds = AuthenticationBounds.of(config);
        if (isSet("ldap.url")) add(UserSource.LDAP, ldap());
        if (isSet("http.url"))
            add(UserSource.HTTP, new HttpDirectory(url("http.url"), secret("http.secret"), http("http")));
        openId = isSet("oidc.issuer") ? openId(broker) : null;
    }

    private boolean isSet(String key) {
        return !own.getString(key).isBlank();
    }

    private Directory ldap() {
        LdapSettings settings = LdapSettings.of(own.getConfig("ldap"));
        LdapDirectory ldap = new LdapDirectory(
                settings,
                secret("ldap.bind-password"),
                new LdapConnections(settings, tls("ldap"), positive("directory.timeout")));
        ldap.probe();
        return ldap;
    }

    private OpenIdProvider openId(BrokerSettings broker) {
        url("oidc.issuer");
        OpenIdProvider provider = new OpenIdProvider(
                own.getConfig("oidc"),
                key -> secret("oidc." + key),
                groupsClaim(),
                http("oidc"),
                ListenerConfig.of(broker),
                bounds);
        provider.probe();
        used.add(UserSource.OIDC);
        return provider;
    }

    private void add(UserSource source, Directory directory) {
        int threads = own.getInt("directory.threads");
        if (threads < 1) throw new IllegalArgumentException(BLOCK + ".directory.threads must be at least 1");
        used.add(source);
        directories.put(
                source,
                new DirectoryLogins(
                        source,
                        directory,
                        new DirectoryLogins.Settings(
                                positive("directory.timeout").multipliedBy(2),
                                positive("directory.cache-time"),
                                positive("directory.revocation-time"),
                                threads,
                                bounds.waitingMax())));
    }

    String groupsClaim() {
        return own.getString("groups-claim");
    }

    boolean hasOpenId() {
        return openId != null;
    }

    /** Notes that a listener takes users from that source. */
    void use(UserSource source) {
        used.add(source);
    }

    /** Whether a Kerberos user could get the rights of a token's or certificate's user by accident. Call it once all listeners are read. */
    boolean kerberosNamesCollide() {
        List<String> shared = own.getStringList("shared-names");
        return Stream.of(UserSource.TOKEN, UserSource.CERTIFICATE)
                .filter(used::contains)
                .anyMatch(other -> UserNames.overlap(prefix(UserSource.KERBEROS), prefix(other))
                        && !shared.containsAll(List.of(UserSource.KERBEROS.word(), other.word())));
    }

    private String prefix(UserSource source) {
        return own.getString("user-prefixes." + source.word());
    }

    /** Notes the users that a listener's settings name. They are local, like those that the cluster stores. */
    void addLocalUsers(Set<String> names) {
        configuredUsers.addAll(names);
    }

    /** A listener has at most one directory, so that no directory sees or delays the passwords of another. */
    @Nullable
    DirectoryLogins directoryOf(String listener) {
        List<UserSource> serving = directories.keySet().stream()
                .filter(source -> listenersOf(source).isEmpty()
                        || listenersOf(source).stream().anyMatch(listener::equalsIgnoreCase))
                .toList();
        if (serving.size() > 1)
            throw new IllegalArgumentException(
                    "both LDAP and an HTTP service would check its passwords: name it in only one of " + BLOCK
                            + ".ldap.listeners and " + BLOCK + ".http.listeners");
        return serving.isEmpty() ? null : directories.get(serving.get(0));
    }

    private List<String> listenersOf(UserSource source) {
        return own.getStringList(source.word() + ".listeners");
    }

    /** Returns the sources, once all listeners are read. */
    IdentitySources sources(List<ListenerSecurity> listeners, Supplier<SecurityImage> users) {
        for (UserSource source : directories.keySet())
            for (String name : listenersOf(source))
                if (listeners.stream().noneMatch(listener -> listener.name().equalsIgnoreCase(name)))
                    throw new IllegalArgumentException(
                            BLOCK + "." + source.word() + ".listeners: there is no listener " + name);
        if ((openId != null || !directories.isEmpty())
                && listeners.stream().noneMatch(listener -> listener.protocol().hasSasl()))
            throw new IllegalArgumentException(
                    BLOCK + " names a source of users, but no listener asks for a login: use SASL_SSL in listeners");
        Map<UserSource, String> prefixes = new EnumMap<>(UserSource.class);
        for (UserSource source : used) prefixes.put(source, prefix(source));
        Set<UserSource> shared = own.getStringList("shared-names").stream()
                .map(IdentityReader::source)
                .collect(Collectors.toSet());
        UserNames names = new UserNames(
                prefixes,
                shared,
                name -> configuredUsers.contains(name) || users.get().users().containsKey(name));
        return new IdentitySources(
                names,
                directories.get(UserSource.LDAP),
                openId,
                own.getBoolean("ldap.groups-for-kerberos"),
                own.getDuration("stored-groups-lifetime"));
    }

    private static UserSource source(String word) {
        for (UserSource source : UserSource.values()) if (source.word().equals(word)) return source;
        throw new IllegalArgumentException(UserNames.SHARED + " has \"" + word + "\", expected any of "
                + Stream.of(UserSource.values()).map(UserSource::word).toList());
    }

    private Duration positive(String key) {
        Duration value = own.getDuration(key);
        if (value.toMillis() < 1 || value.toDays() > 7)
            throw new IllegalArgumentException(BLOCK + "." + key + " must be from 1 ms to 7 days");
        return value;
    }

    private String url(String key) {
        String url = own.getString(key);
        if (!JsonHttp.isUrl(url))
            throw new IllegalArgumentException(BLOCK + "." + key + " is \"" + url + "\", expected an https: address");
        if (!url.matches("https:.*|http://(localhost|127[\\d.]+)([:/].*)?"))
            LOG.warn("{}.{} is not encrypted, so others on the network can read and forge logins", BLOCK, key);
        return url;
    }

    private String secret(String key) {
        if (!isSet(key + "-file")) return own.getString(key);
        String file = own.getString(key + "-file");
        try {
            return TextFile.read(Path.of(file)).lines().findFirst().orElse("");
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    BLOCK + "." + key + "-file: cannot read " + file + ": " + unreadable, unreadable);
        }
    }

    private JsonHttp http(String block) {
        return new JsonHttp(tls(block), positive("directory.timeout"));
    }

    /** Reads a given file at once, and the JDK's authorities at their first use. */
    private Supplier<SSLSocketFactory> tls(String block) {
        String file = own.getString(block + ".ca-file");
        Supplier<SSLSocketFactory> sockets = Suppliers.memoize(
                () -> TlsContexts.of(TlsSettings.of(key -> key.equals("ssl.truststore.location") ? file : null))
                        .current()
                        .context()
                        .getSocketFactory());
        try {
            return file.isEmpty() ? sockets : Suppliers.ofInstance(sockets.get());
        } catch (IllegalArgumentException unusable) {
            throw new IllegalArgumentException(
                    BLOCK + "." + block + ".ca-file: " + file + " has no readable certificates", unusable);
        }
    }
}
