package akkord.protocol.door.mqtt.connection;

import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;

import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.state.AccessRules;
import akkord.protocol.door.mqtt.state.AccessRules.Filters;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.access.Login;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One client's current rights and quotas. An MQTT topic is allowed if a rule allows it, or an ACL allows the topic that stores it, and
 * neither a rule nor an ACL denies it.
 */
final class ClientAccess {

    static final Reason EXPIRED =
            new Reason(ReasonCode.NOT_AUTHORIZED, "the credentials have expired or were changed; connect again");

    private final Broker broker;
    private final Login login;
    private final String clientId;
    private final Rights rights;
    private AccessRules rules;
    private Filters toPublish;
    private Filters toSubscribe;

    ClientAccess(Broker broker, Login login, String clientId) {
        this.broker = broker;
        this.login = login;
        this.clientId = clientId;
        rights = broker.services().security().authorizer().rights(login.caller(), "MQTT");
        rules = broker.state().rules();
        toPublish = rules.toPublish(login.caller(), clientId);
        toSubscribe = rules.toSubscribe(login.caller(), clientId);
    }

    boolean hasExpired() {
        return !login.holds().getAsBoolean();
    }

    /** @param storedIn the topic of the message's route */
    @Nullable
    Reason refusalToPublish(String mqttTopic, String storedIn) {
        refresh();
        if (TopicFilters.isReserved(mqttTopic))
            return new Reason(ReasonCode.NOT_AUTHORIZED, "not authorized: only the server publishes below $SYS");
        if (toPublish.deniesAll(mqttTopic)) return denied("publishing to", mqttTopic);
        Resource topic = Resource.topic(storedIn);
        if (toPublish.allowsAll(mqttTopic) && !rights.denies(WRITE, topic)) return null;
        return rights.authorize(WRITE, topic) ? null : notAllowed("publishing to", mqttTopic, WRITE, storedIn);
    }

    /** A plain filter may match more than the client may receive. A shared one may not, or its messages would be lost to the others. */
    @Nullable
    Reason refusalToSubscribe(String text) {
        refresh();
        boolean isShared = TopicFilters.isShared(text);
        String filter = TopicFilters.unshared(text);
        if (isShared ? toSubscribe.deniesAny(filter) : toSubscribe.deniesAll(filter))
            return denied("subscribing to", filter);
        if (TopicFilters.isSystem(text) && mayReceiveSystem(filter)) return null;
        boolean hasRule = toSubscribe.allowsAll(filter);
        List<String> topics = broker.state().routes().topicsOf(filter);
        List<String> unreadable =
                topics.stream().filter(topic -> !mayRead(topic, hasRule)).toList();
        boolean isAllowed = isShared ? unreadable.isEmpty() : unreadable.size() < topics.size();
        if (isAllowed && hasRule) return null;
        // Writes the decision to the audit log.
        for (String topic : topics)
            if (isAllowed != unreadable.contains(topic)) rights.authorize(READ, Resource.topic(topic));
        return isAllowed ? null : notAllowed("subscribing to", filter, READ, unreadable.get(0));
    }

    /** @param storedIn null for the topic of the route */
    boolean mayReceive(String mqttTopic, @Nullable String storedIn) {
        refresh();
        if (toSubscribe.deniesAll(mqttTopic) || TopicFilters.isReserved(mqttTopic)) return false;
        if (!broker.services().security().authorizer().isEnabled()) return true;
        return mayRead(
                storedIn != null ? storedIn : broker.state().routes().topicOf(mqttTopic),
                toSubscribe.allowsAll(mqttTopic));
    }

    /** Events show the same as the list of clients, so they need its right or a rule. */
    boolean mayReceiveSystem(String topicOrFilter) {
        refresh();
        return !toSubscribe.deniesAll(topicOrFilter)
                && (toSubscribe.allowsAll(topicOrFilter) || rights.allows(Operation.DESCRIBE, Resource.CLUSTER));
    }

    /** Counts bytes against the client's quota, and returns how long it must pause, in nanoseconds. */
    long use(QuotaKind kind, long bytes) {
        QuotaLedger quotas = broker.services().security().quotas();
        return quotas.concerns(login.caller()) ? quotas.use(login.caller(), clientId, kind, bytes) : 0;
    }

    private boolean mayRead(String storedIn, boolean hasRule) {
        Resource topic = Resource.topic(storedIn);
        return hasRule ? !rights.denies(READ, topic) : rights.allows(READ, topic);
    }

    private void refresh() {
        AccessRules now = broker.state().rules();
        if (now.equals(rules)) return;
        rules = now;
        toPublish = now.toPublish(login.caller(), clientId);
        toSubscribe = now.toSubscribe(login.caller(), clientId);
    }

    private static Reason denied(String action, String name) {
        return new Reason(
                ReasonCode.NOT_AUTHORIZED, "not authorized: an MQTT rule denies " + action + " " + Reason.quoted(name));
    }

    private Reason notAllowed(String action, String name, Operation operation, String topic) {
        String acl = operation + " on topic " + topic;
        if (rights.denies(operation, Resource.topic(topic)))
            return new Reason(ReasonCode.NOT_AUTHORIZED, "not authorized: an ACL denies " + acl);
        return new Reason(
                ReasonCode.NOT_AUTHORIZED,
                "not authorized: " + action + " " + Reason.quoted(name) + " needs an MQTT rule, or an ACL that allows "
                        + acl);
    }
}
