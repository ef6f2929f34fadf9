package akkord.protocol.security.directory;

import akkord.protocol.security.UserGroups;
import akkord.protocol.security.authentication.AuthenticationException;
import akkord.protocol.security.authentication.Directory;
import akkord.protocol.security.authentication.UserSource;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.NamingSecurityException;
import javax.naming.OperationNotSupportedException;
import javax.naming.PartialResultException;
import javax.naming.SizeLimitExceededException;
import javax.naming.directory.Attribute;
import javax.naming.directory.Attributes;
import javax.naming.directory.BasicAttributes;
import javax.naming.directory.InvalidAttributeValueException;
import javax.naming.directory.InvalidSearchFilterException;
import javax.naming.directory.SearchControls;
import javax.naming.directory.SearchResult;
import javax.naming.ldap.LdapContext;
import javax.naming.ldap.LdapName;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Searches for a user with the node's account, binds as that user, and searches for its groups. Names are always filter arguments. */
public final class LdapDirectory implements Directory {
    private static final Logger LOG = LoggerFactory.getLogger(LdapDirectory.class);
    private static final String UNKNOWN_USER = "akkord-no-such-user";
    private static final String DN = "dn";
    private static final String PRIMARY_GROUP = "primaryGroupID";

    /** Active Directory's matching rule by which a filter follows groups within groups. */
    private static final String IN_CHAIN = ":1.2.840.113556.1.4.1941:";

    private final LdapSettings settings;
    private final String bindPassword;
    private final LdapConnections connections;

    /** Connections of the node's account; at most one for each thread that searches. */
    private final Queue<LdapContext> idle = new ConcurrentLinkedQueue<>();

    /** @param names the values of the requested attribute, sorted */
    private record Found(String dn, List<String> names, Attributes attributes) {}

    public LdapDirectory(LdapSettings settings, String bindPassword, LdapConnections connections) {
        if (settings.bindDn().isEmpty() != bindPassword.isEmpty())
            throw new IllegalArgumentException(
                    LdapSettings.BLOCK + "bind-dn and bind-password need each other: set both or neither");
        this.settings = settings;
        this.bindPassword = bindPassword;
        this.connections = connections;
    }

    /**
     * Tries the settings when the node starts. A directory that is down causes only a warning.
     *
     * @throws IllegalArgumentException if the directory refuses a setting
     */
    public void probe() {
        String tried = "bind-dn or bind-password";
        try {
            idle.add(connections.open(settings.bindDn(), bindPassword));
            tried = "user-base or user-filter";
            findUser(settings.userFilter(), UNKNOWN_USER);
            tried = "group-base or group-filter";
            entry(new Found(unknownDn(), List.of(UNKNOWN_USER), new BasicAttributes()));
        } catch (NamingException failed) {
            if (Throwables.getCausalChain(failed).stream().anyMatch(CertificateException.class::isInstance))
                throw new IllegalArgumentException(
                        LdapSettings.BLOCK + "ca-file: the directory's certificate is not trusted: " + failed, failed);
            if (isRefusal(failed) || failed instanceof InvalidSearchFilterException)
                throw new IllegalArgumentException(
                        LdapSettings.BLOCK + tried + " is refused by the directory: " + failed.getExplanation(),
                        failed);
            LOG.warn(
                    "{}url does not answer, so its users cannot log in yet: {}", LdapSettings.BLOCK, failed.toString());
        }
    }

    /** Whether the directory has answered with a refusal. Servers use all of these for wrong passwords and locked accounts. */
    static boolean isRefusal(NamingException failure) {
        return failure instanceof NamingSecurityException
                || failure instanceof NameNotFoundException
                || failure instanceof InvalidNameException
                || failure instanceof OperationNotSupportedException
                || failure instanceof InvalidAttributeValueException;
    }

    @Override
    public Optional<Directory.Entry> logIn(String user, String password) throws IOException {
        try {
            Found found = findUser(settings.userFilter(), user);
            // An unknown user costs a bind too, so that a refusal takes the same steps.
            boolean accepted = binds(found == null ? unknownDn() : found.dn(), password);
            return found != null && accepted ? Optional.of(entry(found)) : Optional.empty();
        } catch (NamingException failed) {
            throw new IOException(failed);
        }
    }

    @Override
    public Directory.Query recheck(Directory.Entry entry, String user, String password) {
        return () -> find(settings.userFilter(), user);
    }

    /**
     * Keeps the other conditions of the user filter, such as that the account is not disabled. Case is ignored, because a Kerberos
     * ticket of Active Directory has the name as its user typed it.
     */
    @Override
    public Optional<Directory.Entry> lookUp(String name) throws IOException {
        return find(
                        "(&(" + settings.userAttribute() + "={0})"
                                + settings.userFilter().replace("{0}", "*") + ")",
                        name)
                .filter(entry -> entry.name().equalsIgnoreCase(name));
    }

    private Optional<Directory.Entry> find(String filter, String user) throws IOException {
        try {
            Found found = findUser(filter, user);
            return found == null ? Optional.empty() : Optional.of(entry(found));
        } catch (NamingException failed) {
            throw new IOException(failed);
        }
    }

    private String unknownDn() {
        return "cn=" + UNKNOWN_USER + "," + settings.userBase();
    }

    private boolean binds(String dn, String password) throws NamingException {
        try {
            LdapConnections.close(connections.open(dn, password));
            return true;
        } catch (NamingException failed) {
            if (isRefusal(failed)) return false;
            throw failed;
        }
    }

    private @Nullable Found findUser(String filter, String user) throws NamingException {
        List<Found> found = search(settings.userBase(), filter, settings.userAttribute(), 1, user);
        if (found != null) return found.isEmpty() ? null : found.get(0);
        LOG.info(
                "{}user-filter finds several entries for {}, or one without the user-name-attribute",
                LdapSettings.BLOCK,
                AuthenticationException.quoted(user));
        return null;
    }

    /** Takes the name from the entry, because directories ignore case and ACLs do not. */
    private Directory.Entry entry(Found user) throws NamingException {
        String name = user.names().get(0);
        List<Found> groups = settings.groupFilter().isEmpty() ? List.of() : groupsOf(user, name);
        String source = UserSource.LDAP.word();
        return new Directory.Entry(
                name,
                groups == null
                        ? UserGroups.unknownAt(source)
                        : UserGroups.of(
                                source,
                                groups.stream()
                                        .flatMap(group -> group.names().stream())
                                        .toList()));
    }

    /** Returns null if the list is incomplete. */
    private @Nullable List<Found> groupsOf(Found user, String name) throws NamingException {
        List<Found> listed = searchGroups(settings.groupFilter(), user.dn(), name);
        List<Found> primary = primaryGroupsOf(user, name);
        return listed == null || primary == null
                ? null
                : Stream.concat(listed.stream(), primary.stream()).toList();
    }

    /**
     * Returns the user's primary group in Active Directory, which does not list the user as a member, and the groups that contain it
     * if the group filter follows nested groups. Returns null if the list is incomplete.
     */
    private @Nullable List<Found> primaryGroupsOf(Found user, String name) throws NamingException {
        List<String> numbers = values(user.attributes().get(PRIMARY_GROUP));
        if (numbers.isEmpty()) return List.of();
        Attribute userId = user.attributes().get(SecurityIds.ATTRIBUTE);
        Optional<byte[]> groupId = userId != null && userId.get() instanceof byte[] bytes
                ? SecurityIds.inDomainOf(bytes, numbers.get(0))
                : Optional.empty();
        if (groupId.isEmpty()) return null;
        List<Found> primary = searchGroups("(" + SecurityIds.ATTRIBUTE + "={0})", (Object) groupId.get());
        if (primary == null || primary.isEmpty() || !settings.groupFilter().contains(IN_CHAIN)) return primary;
        List<Found> containing =
                searchGroups(settings.groupFilter(), primary.get(0).dn(), name);
        return containing == null
                ? null
                : Stream.concat(primary.stream(), containing.stream()).toList();
    }

    private @Nullable List<Found> searchGroups(String filter, Object... arguments) throws NamingException {
        return search(settings.groupBase(), filter, settings.groupAttribute(), UserGroups.COUNT_MAX, arguments);
    }

    /** Returns null if the result is incomplete: there are too many entries, or one lacks the attribute. */
    @SuppressWarnings("BanJNDI") // returns no objects
    private @Nullable List<Found> search(
            LdapName base, String filter, String attribute, int countMax, Object... arguments) throws NamingException {
        // A server ignores the attributes that it does not know.
        String[] attributes = {attribute, PRIMARY_GROUP, SecurityIds.ATTRIBUTE};
        SearchControls controls =
                new SearchControls(SearchControls.SUBTREE_SCOPE, countMax, 0, attributes, false, false);
        for (LdapContext reused = idle.poll(); ; reused = null) {
            LdapContext context = reused != null ? reused : connections.open(settings.bindDn(), bindPassword);
            try {
                List<Found> found = read(context.search(base, filter, arguments, controls), attribute);
                idle.add(context);
                return found;
            } catch (NamingException failed) {
                LdapConnections.close(context);
                // The server may have closed an idle connection.
                if (reused == null) throw failed;
            }
        }
    }

    private static @Nullable List<Found> read(NamingEnumeration<SearchResult> results, String attribute)
            throws NamingException {
        List<Found> found = new ArrayList<>();
        try {
            while (results.hasMore()) {
                SearchResult result = results.next();
                String dn = result.getNameInNamespace();
                List<String> names = attribute.equals(DN)
                        ? List.of(dn)
                        : values(result.getAttributes().get(attribute));
                if (names.isEmpty()) return null;
                found.add(new Found(dn, names, result.getAttributes()));
            }
            return found;
        } catch (SizeLimitExceededException tooMany) {
            return null;
        } catch (PartialResultException referral) {
            // Active Directory ends every search of a whole domain with referrals to its other partitions.
            return found;
        } finally {
            results.close();
        }
    }

    private static List<String> values(@Nullable Attribute attribute) throws NamingException {
        if (attribute == null) return List.of();
        return Collections.list(attribute.getAll()).stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .sorted()
                .toList();
    }
}
