package akkord.protocol.services.queue.definitions;

import static akkord.protocol.services.queue.definitions.RabbitJson.invalid;
import static akkord.protocol.services.queue.definitions.RabbitJson.text;

import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.Topology;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.grpc.v1.AlterAccountRequest;
import akkord.protocol.grpc.v1.BindRequest;
import akkord.protocol.grpc.v1.BindingDefinition;
import akkord.protocol.grpc.v1.BindingEnd;
import akkord.protocol.grpc.v1.CreateExchangeRequest;
import akkord.protocol.grpc.v1.CreateQueueRequest;
import akkord.protocol.grpc.v1.CreateVirtualHostRequest;
import akkord.protocol.grpc.v1.ListMqttRulesResponse;
import akkord.protocol.grpc.v1.ListUsersResponse;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.PolicyDefinition;
import akkord.protocol.grpc.v1.RemoveMqttRuleRequest;
import akkord.protocol.grpc.v1.SetMqttRuleRequest;
import akkord.protocol.grpc.v1.UserSummary;
import akkord.protocol.policy.PolicyKey;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.security.Caller;
import akkord.protocol.security.PasswordHash;
import akkord.protocol.services.exchange.routing.ExchangeProtos;
import akkord.protocol.services.queue.proto.QueueProtos;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The requests that recreate a definitions file of RabbitMQ, in the order of the fields, and the parts that have none. */
public final class RabbitDefinitions {
    private static final List<String> SECTIONS = List.of(
            "vhosts",
            "exchanges",
            "queues",
            "bindings",
            "policies",
            "parameters",
            "users",
            "permissions",
            "topic_permissions");
    private static final String GUEST = "guest";

    /** Without the default one. */
    public final Set<String> hosts = new LinkedHashSet<>();

    /** The requests for the virtual hosts that the file lists, by name. */
    private final Map<String, CreateVirtualHostRequest> listedHosts = new HashMap<>();

    public final List<PolicyDefinition> policies = new ArrayList<>();
    public final List<CreateExchangeRequest> exchanges = new ArrayList<>();
    public final List<CreateQueueRequest> queues = new ArrayList<>();
    public final List<BindRequest> bindings = new ArrayList<>();
    public final List<AlterAccountRequest> users = new ArrayList<>();
    public final List<AlterAccountRequest> permissions = new ArrayList<>();

    /** The rules of the space that stand for topic permissions. */
    public final List<SetMqttRuleRequest> rules = new ArrayList<>();

    /** The parts without which the broker behaves differently. */
    public final List<String> leftOut = new ArrayList<>();

    /** The parts that Akkord does not need. */
    public final List<String> notNeeded = new ArrayList<>();

    private final JsonNode file;
    private final String defaultHost;

    /** The entries of topic permissions, by user and virtual host. */
    private final Map<List<String>, List<JsonNode>> topicPermissions = new LinkedHashMap<>();

    /** The users, as principals, whose routing keys in the space are restricted by the file. */
    private final Set<String> restrictedInSpace = new HashSet<>();

    /** The users and virtual hosts for which the file has a permission. */
    private final Set<List<String>> permitted = new HashSet<>();

    /** The exchanges and queues that have no request, by virtual host, kind and name, with the list that names them. */
    private final Map<List<String>, List<String>> skipped = new HashMap<>();

    /**
     * @param defaultHost for the file of a single virtual host, whose entries name none
     * @throws RefusedException INVALID_CONFIG, if the JSON is no definitions file
     */
    public RabbitDefinitions(JsonNode file, String defaultHost) {
        if (SECTIONS.stream().noneMatch(section -> file.path(section).isArray()))
            throw invalid("it lists no vhosts, exchanges, queues, bindings, policies or users");
        this.file = file;
        this.defaultHost = defaultHost;
        read("vhosts", "the settings of virtual host", this::addHost);
        read("policies", "policy", entry -> addPolicy(entry, entry, false));
        read("parameters", "parameter", this::addParameter);
        read("exchanges", "exchange", this::addExchange);
        read("queues", "queue", this::addQueue);
        read("bindings", "the binding of exchange", this::addBinding);
        read("users", "user", this::addUser);
        read("topic_permissions", "the topic permissions of", entry -> topicPermissions
                .computeIfAbsent(
                        List.of(text(entry, "user"), entry.path("vhost").asText(defaultHost)),
                        first -> new ArrayList<>())
                .add(entry));
        read("permissions", "the permissions of", this::addPermission);
        leaveOutTopicPermissionsWithoutPermission();
        hosts.remove(QueueName.DEFAULT_HOST);
    }

    /** Keeps the passwords that were set in Akkord, and returns their users. A hash in their place would end SCRAM, and perhaps the importer's own login. */
    public List<String> keepPasswords(ListUsersResponse existing) {
        Set<String> withPassword = existing.getUsersList().stream()
                .filter(user -> user.getMechanismsCount() > 0)
                .map(UserSummary::getName)
                .collect(Collectors.toSet());
        users.replaceAll(user -> withPassword.contains(user.getName())
                ? user.toBuilder().clearSecret().build()
                : user);
        return users.stream()
                .map(AlterAccountRequest::getName)
                .filter(withPassword::contains)
                .toList();
    }

    /** Drops the rules that would replace a rule that denies, and returns those that deny. */
    public List<MqttRule> keepDenials(ListMqttRulesResponse existing) {
        List<MqttRule> kept = new ArrayList<>();
        for (MqttRule denial : existing.getRulesList())
            if (denial.getDeny()
                    && rules.removeIf(wanted -> wanted.getRule().getPrincipal().equals(denial.getPrincipal())
                            && wanted.getRule().getFilter().equals(denial.getFilter()))) kept.add(denial);
        return kept;
    }

    /** Whether the import changes the rules of the space. */
    public boolean changesRules() {
        return !restrictedInSpace.isEmpty();
    }

    /** Returns the requests that remove the rules by which a restricted user would keep other routing keys than the file gives it. */
    public List<RemoveMqttRuleRequest> outdatedRules(ListMqttRulesResponse existing) {
        Set<List<String>> wanted = rules.stream()
                .map(each ->
                        List.of(each.getRule().getPrincipal(), each.getRule().getFilter()))
                .collect(Collectors.toSet());
        return existing.getRulesList().stream()
                .filter(rule -> !rule.getDeny()
                        && restrictedInSpace.contains(rule.getPrincipal())
                        && !wanted.contains(List.of(rule.getPrincipal(), rule.getFilter())))
                .map(rule -> RemoveMqttRuleRequest.newBuilder()
                        .setPrincipal(rule.getPrincipal())
                        .setFilter(rule.getFilter())
                        .build())
                .toList();
    }

    private void read(String section, String kind, Consumer<JsonNode> add) {
        if (file.hasNonNull(section) && !file.path(section).isArray()) throw invalid(section + " must be an array");
        for (JsonNode entry : file.path(section)) {
            try {
                add.accept(entry);
            } catch (RefusedException unsupported) {
                skip(kind, entry, unsupported.refusal().message(), leftOut);
            }
        }
    }

    private void skip(String kind, JsonNode entry, String why, List<String> into) {
        skipped.put(
                List.of(
                        entry.path("vhost").asText(defaultHost),
                        kind,
                        entry.path("name").asText()),
                into);
        into.add(kind + " " + label(entry) + ": " + why);
    }

    /** Returns a request for each of the {@link #hosts}. */
    public List<CreateVirtualHostRequest> hostRequests() {
        return hosts.stream()
                .map(name -> listedHosts.getOrDefault(
                        name,
                        CreateVirtualHostRequest.newBuilder().setName(name).build()))
                .toList();
    }

    private void addHost(JsonNode entry) {
        TopologyRules.checkHost(text(entry, "name"));
        hosts.add(text(entry, "name"));
        listedHosts.put(text(entry, "name"), RabbitJson.host(text(entry, "name"), entry));
        RabbitJson.checkHostSettings(entry);
    }

    private void addParameter(JsonNode entry) {
        String component = text(entry, "component");
        if (!component.equals("operator_policy")) throw invalid("Akkord has no " + component);
        addPolicy(entry, entry.path("value"), true);
    }

    /**
     * Keeps the known keys of a policy that also has others. Only the policy with the highest priority applies to a queue, so the policy must
     * go on matching the same queues, even if none of its keys is left.
     */
    private void addPolicy(JsonNode entry, JsonNode given, boolean isOperators) {
        if (!(given.deepCopy() instanceof ObjectNode body && body.path("definition") instanceof ObjectNode definition))
            throw invalid("it has no definition");
        List<String> unknown = ImmutableList.copyOf(definition.fieldNames()).stream()
                .filter(key -> !PolicyKey.exists(key))
                .toList();
        for (String key : unknown) {
            String part = "the key " + key + " of policy " + label(entry);
            if (key.startsWith("ha-")) notNeeded.add(part + ": every durable queue is replicated");
            else leftOut.add(part + ": Akkord has no such feature");
        }
        definition.remove(unknown);
        // RabbitMQ applies a policy with a key of streams to no other queue, and one with a key of mirroring to no
        // quorum queue.
        if (unknown.stream().anyMatch(key -> key.startsWith("stream-") || key.equals("initial-cluster-size")))
            body.put("apply-to", "streams");
        else if (unknown.stream().anyMatch(key -> key.startsWith("ha-")))
            excludeQuorumQueues(body, definition, isOperators);
        // This key has no effect, and any policy may have it.
        if (definition.isEmpty() && !unknown.isEmpty()) definition.put("queue-version", 2);
        if (!definition.isEmpty()) policies.add(RabbitJson.policy(host(entry), text(entry, "name"), isOperators, body));
    }

    /** The key {@code queue-mode} has no other effect. An operator policy cannot have it. */
    private static void excludeQuorumQueues(ObjectNode policy, ObjectNode definition, boolean isOperators) {
        String applyTo = text(policy, "apply-to", "all");
        if (!isOperators) definition.putIfAbsent("queue-mode", definition.textNode("default"));
        else if (applyTo.equals("all") || applyTo.equals("queues")) policy.put("apply-to", "classic_queues");
        else if (applyTo.equals("quorum_queues")) policy.put("apply-to", "streams");
    }

    private void addExchange(JsonNode entry) {
        if (Topology.isPredeclared(text(entry, "name"))) return;
        Exchange exchange = RabbitJson.exchange(text(entry, "name"), entry);
        if (exchange.name().startsWith("amq.")) throw invalid("its name has the reserved prefix 'amq.'");
        TopologyRules.checkForm(new TopologyChange.AddExchange(host(entry), exchange));
        exchanges.add(CreateExchangeRequest.newBuilder()
                .setVirtualHost(host(entry))
                .setExchange(ExchangeProtos.definition(exchange))
                .build());
    }

    private void addQueue(JsonNode entry) {
        QueueOptions options = RabbitJson.queue(entry);
        if (options.kind() != QueueOptions.Kind.DURABLE
                || options.autoDelete()
                || text(entry, "name").startsWith("amq.gen-")) {
            skip("queue", entry, "it is transient, auto-delete or server-named, so its clients declare it", notNeeded);
            return;
        }
        if (text(entry, "name").equals(QueueName.DELAYED)) {
            skip("queue", entry, "the cluster creates it for delayed exchanges", notNeeded);
            return;
        }
        if (QueueName.hasHost(text(entry, "name")))
            throw invalid("its name has the form of a name in another virtual host");
        String name = QueueName.in(host(entry), text(entry, "name"));
        QueueName.requireUnreserved(name);
        QueueConfig.refusal(QueueName.topic(name), 1, new QueueConfig(name, options).topicConfig())
                .ifPresent(why -> {
                    throw new RefusedException(why);
                });
        // RabbitMQ ignores an unknown argument too, unless a plug-in reads it.
        for (String argument : ImmutableList.copyOf(entry.path("arguments").fieldNames()))
            if (!QueueArguments.KNOWN.contains(argument))
                (argument.equals("x-message-deduplication") ? leftOut : notNeeded)
                        .add("the argument " + argument + " of queue " + label(entry));
        queues.add(CreateQueueRequest.newBuilder()
                .setName(name)
                .setSettings(QueueProtos.settings(options))
                .build());
    }

    private void addBinding(JsonNode entry) {
        String source = text(entry, "source");
        if (source.isEmpty()) return;
        String kind = text(entry, "destination_type", "queue");
        String destination = text(entry, "destination");
        List<String> ofSkippedEnd = skipped.getOrDefault(
                List.of(host(entry), "exchange", source), skipped.get(List.of(host(entry), kind, destination)));
        if (ofSkippedEnd != null) {
            ofSkippedEnd.add("the binding of exchange " + source + " to " + kind + " " + destination + " in "
                    + host(entry) + ": one of its ends is not imported");
            return;
        }
        BindingDefinition binding = BindingDefinition.newBuilder()
                .setSource(BindingEnd.newBuilder().setKind("exchange").setName(source))
                .setDestination(BindingEnd.newBuilder().setKind(kind).setName(destination))
                .setKey(text(entry, "routing_key", ""))
                .setArguments(RabbitJson.table(entry, "arguments").json())
                .build();
        TopologyRules.checkForm(new TopologyChange.Unbind(host(entry), ExchangeProtos.binding(binding)));
        bindings.add(BindRequest.newBuilder()
                .setVirtualHost(host(entry))
                .setBinding(binding)
                .build());
    }

    private void addUser(JsonNode entry) {
        AlterAccountRequest user = RabbitJson.user(text(entry, "name"), entry);
        if (user.getName().equals(GUEST)
                && (user.getPassword().equals(GUEST)
                        || new PasswordHash(user.getHashingAlgorithm(), user.getPasswordHash()).matches(GUEST))) {
            notNeeded.add(
                    "the default password of user guest: RabbitMQ takes it only from its own machine, and Akkord would take it from any");
            user = user.toBuilder().clearSecret().build();
        }
        if (!entry.path("limits").isEmpty())
            leftOut.add("the limits of user " + user.getName() + ": see `akkord quota`");
        users.add(user);
    }

    /** A malformed topic permission leaves the user's whole permission in that virtual host out, which would otherwise be too wide. */
    private void addPermission(JsonNode entry) {
        String user = text(entry, "user");
        permitted.add(List.of(user, host(entry)));
        AlterAccountRequest request = RabbitJson.permission(host(entry), user, entry);
        TopicPermissions restricted = new TopicPermissions(
                user,
                request.getGranted(0),
                why -> leftOut.add("the topic permissions of " + label(entry) + ": " + why));
        try {
            topicPermissions.getOrDefault(List.of(user, host(entry)), List.of()).forEach(restricted::add);
            permissions.add(
                    request.toBuilder().setGranted(0, restricted.narrowed()).build());
        } catch (RefusedException malformed) {
            throw invalid("its topic permissions cannot be applied: "
                    + malformed.refusal().message());
        }
        if (restricted.restrictsSpace()) restrictedInSpace.add(Caller.USER_PREFIX + user);
        restricted
                .rules()
                .forEach(rule ->
                        rules.add(SetMqttRuleRequest.newBuilder().setRule(rule).build()));
    }

    /** A restriction is applied by narrowing the permission. One that the user has already, or gets later, would stay too wide. */
    private void leaveOutTopicPermissionsWithoutPermission() {
        topicPermissions.forEach((userAndHost, entries) -> {
            if (!permitted.contains(userAndHost) && !entries.stream().allMatch(TopicPermissions::allowsEveryKey))
                leftOut.add("the topic permissions of " + label(entries.get(0))
                        + ": they can be imported only together with the user's permissions in that virtual host");
        });
    }

    /** Also notes that the virtual host must exist. */
    private String host(JsonNode entry) {
        String host = text(entry, "vhost", defaultHost);
        TopologyRules.checkHost(host);
        hosts.add(host);
        return host;
    }

    private static String label(JsonNode entry) {
        String name = entry.path("name")
                .asText(entry.path("user").asText(entry.path("source").asText()));
        return entry.has("vhost") ? name + " in " + entry.path("vhost").asText() : name;
    }
}
