package akkord.protocol.door.mqtt.cluster;

import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;

import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.state.AccessRules;
import akkord.protocol.door.mqtt.state.AccessRules.Filters;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.Acls;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.node.NodeServices;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One client's rights to the names of the publish/subscribe space, at any door. A name is allowed if a rule allows it, or an ACL allows the
 * topic that stores it, and neither a rule nor an ACL denies it. In a joined space, the ACLs of {@code amq.topic} count for the default topic
 * too. Names and filters are in MQTT's syntax. Any thread.
 */
public final class NameRights {
    private static final Resource EXCHANGE = Resource.topic(Exchange.AMQ_TOPIC);

    /** The client's filters under these rules, and under these ACLs, which hold its memberships. */
    private record Cached(AccessRules rules, @Nullable Acls acls, Filters toPublish, Filters toSubscribe) {}

    private static final Cached WITHOUT_RULES = new Cached(AccessRules.NONE, null, Filters.NONE, Filters.NONE);

    private final StateStore state;
    private final NodeServices node;
    private final Caller caller;
    private final String clientId;
    private final Rights rights;
    private volatile @Nullable Cached cached;

    /** @param request for the audit log */
    public NameRights(StateStore state, NodeServices node, Caller caller, String clientId, String request) {
        this.state = state;
        this.node = node;
        this.caller = caller;
        this.clientId = clientId;
        rights = node.security().authorizer().rights(caller, request);
    }

    public Rights acls() {
        return rights;
    }

    public Filters toSubscribe() {
        return filters().toSubscribe;
    }

    public @Nullable Reason refusalToPublish(String name, String storedIn) {
        if (TopicFilters.isReserved(name)) return refusal("only the server publishes below $SYS");
        Filters filters = filters().toPublish;
        if (filters.deniesAll(name)) return denied(WRITE, name);
        return refusal(WRITE, name, filters.allowsAll(name), storedIn);
    }

    /** Why the client may not read, or write, every name that the filter matches. */
    public @Nullable Reason refusalOfAll(Operation operation, String filter) {
        Filters filters = operation == READ ? filters().toSubscribe : filters().toPublish;
        if (filters.deniesAny(filter)) return denied(operation, filter);
        for (String topic : state.routes().topicsOf(filter)) {
            Reason refusal = refusal(operation, filter, filters.allowsAll(filter), topic);
            if (refusal != null) return refusal;
        }
        return null;
    }

    /** For a subscription whose messages are checked one by one. Its filter may match more than the client may receive. */
    public @Nullable Reason refusalToSubscribe(String filter) {
        Filters filters = toSubscribe();
        if (filters.deniesAll(filter)) return denied(READ, filter);
        boolean hasRule = filters.allowsAll(filter);
        List<String> topics = state.routes().topicsOf(filter);
        for (String topic : topics) if (allows(READ, hasRule, topic)) return refusal(READ, filter, hasRule, topic);
        return refusal(READ, filter, hasRule, topics.get(0));
    }

    /** @param storedIn null for the topic of the route */
    public boolean mayReceive(String name, @Nullable String storedIn) {
        Filters filters = toSubscribe();
        if (filters.deniesAll(name) || TopicFilters.isReserved(name)) return false;
        return !node.security().authorizer().isEnabled()
                || allows(
                        READ,
                        filters.allowsAll(name),
                        storedIn != null ? storedIn : state.routes().topicOf(name));
    }

    private boolean allows(Operation operation, boolean hasRule, String topic) {
        Resource resource = deciding(operation, topic);
        return hasRule ? !rights.denies(operation, resource) : rights.allows(operation, resource);
    }

    /** Writes to the audit log unless a rule allows the name. */
    private @Nullable Reason refusal(Operation operation, String name, boolean hasRule, String topic) {
        Resource resource = deciding(operation, topic);
        if ((hasRule && !rights.denies(operation, resource)) || rights.authorize(operation, resource)) return null;
        String acl = operation + " on topic " + resource.name();
        if (rights.denies(operation, resource)) return refusal("an ACL denies " + acl);
        return refusal(action(operation, name) + " needs a rule (`akkord space rule`), or an ACL that allows " + acl
                + (hasAlias(topic) && !resource.name().equals(EXCHANGE.name()) ? " or " + EXCHANGE.name() : ""));
    }

    /** Returns the resource to check. RabbitMQ's permissions for {@code amq.topic} cover the default topic of a joined space. */
    private Resource deciding(Operation operation, String topic) {
        Resource own = Resource.topic(topic);
        if (!node.security().authorizer().isEnabled() || !hasAlias(topic)) return own;
        return ownOrExchange(operation, own).permittedAs(QueueName.DEFAULT_HOST, Exchange.AMQ_TOPIC);
    }

    /** Chooses between the default topic's two names. One that has no ACLs must not open what the other one's protect. */
    private Resource ownOrExchange(Operation operation, Resource own) {
        Acls acls = node.metadata().image().security().acls();
        if (acls.patternsOf(EXCHANGE).isEmpty() || rights.denies(operation, own)) return own;
        return acls.patternsOf(own).isEmpty()
                        || rights.denies(operation, EXCHANGE)
                        || rights.allows(operation, EXCHANGE)
                ? EXCHANGE
                : own;
    }

    private boolean hasAlias(String topic) {
        return topic.equals(state.routes().defaultTopic()) && node.space().isJoined();
    }

    @SuppressWarnings("ReferenceEquality") // each change makes a new object
    private Cached filters() {
        AccessRules rules = state.rules();
        if (rules == AccessRules.NONE) return WITHOUT_RULES;

        Acls acls = node.metadata().image().security().acls();
        Cached known = cached;
        if (known != null && known.rules == rules && known.acls == acls) return known;
        known = new Cached(
                rules, acls, rules.toPublish(caller, acls, clientId), rules.toSubscribe(caller, acls, clientId));
        cached = known;
        return known;
    }

    private static Reason denied(Operation operation, String name) {
        return refusal("a rule denies " + action(operation, name));
    }

    private static String action(Operation operation, String name) {
        return (operation == READ ? "subscribing to " : "publishing to ") + Reason.quoted(name);
    }

    private static Reason refusal(String why) {
        return new Reason(ReasonCode.NOT_AUTHORIZED, "not authorized: " + why);
    }
}
