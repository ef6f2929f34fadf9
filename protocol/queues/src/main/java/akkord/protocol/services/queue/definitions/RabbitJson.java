package akkord.protocol.services.queue.definitions;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.grpc.v1.AlterAccountRequest;
import akkord.protocol.grpc.v1.CreateVirtualHostRequest;
import akkord.protocol.grpc.v1.HostPermission;
import akkord.protocol.grpc.v1.PolicyDefinition;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.policy.NameRegex;
import akkord.protocol.policy.PolicyKey;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.FieldTable;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.security.PasswordHash;
import akkord.protocol.services.queue.proto.PolicyProtos;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Doubles;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the objects that RabbitMQ's definitions and its management API share. A malformed one is refused as INVALID_CONFIG. */
public final class RabbitJson {
    private RabbitJson() {}

    public static Exchange exchange(String name, JsonNode json) {
        String type = text(json, "type", "direct");
        return new Exchange(
                name,
                ExchangeType.parse(type).orElseThrow(() -> invalid("unknown exchange type '" + type + "'")),
                flag(json, "durable", false),
                flag(json, "auto_delete", false),
                flag(json, "internal", false),
                table(json, "arguments"));
    }

    public static QueueOptions queue(JsonNode json) {
        Map<String, @Nullable Object> arguments = table(json, "arguments").values();
        arguments.replaceAll((name, value) -> whole(value));
        if (!text(json, "type", "").isEmpty()) arguments.putIfAbsent("x-queue-type", text(json, "type"));
        arguments.remove("x-queue-type", "classic");
        if ("stream".equals(arguments.get("x-queue-type")))
            throw invalid("a stream is a topic in Akkord: create it with `akkord topic create`");
        return QueueArguments.keepingAll(
                QueueArguments.options(
                        flag(json, "durable", false), false, flag(json, "auto_delete", false), arguments),
                arguments);
    }

    public static PolicyDefinition policy(String host, String name, boolean isOperators, JsonNode json) {
        Map<String, String> definition = new HashMap<>();
        table(json, "definition").values().forEach((key, given) -> {
            Object value = whole(given);
            if (!PolicyKey.named(key).value(String.valueOf(value)).equals(value))
                throw invalid("the value of " + key + " has the wrong type");
            definition.put(key, String.valueOf(value));
        });
        HostPolicy policy = new HostPolicy(
                host,
                name,
                isOperators,
                text(json, "pattern"),
                text(json, "apply-to", "all"),
                number(json, "priority", 0),
                definition);
        policy.check();
        return PolicyProtos.definition(policy);
    }

    /** Reads a user. Without a password or a hash, the user keeps its password. */
    public static AlterAccountRequest user(String name, JsonNode json) {
        if (name.isEmpty()) throw invalid("a user's name must not be empty");
        AlterAccountRequest.Builder user =
                AlterAccountRequest.newBuilder().setName(name).setSetsTags(true);
        if (json.path("tags").isArray()) json.path("tags").forEach(tag -> user.addTags(tag.asText()));
        else user.addAllTags(Splitter.on(',').trimResults().omitEmptyStrings().split(text(json, "tags", "")));
        String password = text(json, "password", "");
        if (!password.isEmpty()) return user.setPassword(password).build();
        if (!json.hasNonNull("password_hash") && !json.hasNonNull("password")) return user.build();
        PasswordHash hash = new PasswordHash(
                text(json, "hashing_algorithm", PasswordHash.SHA_256), text(json, "password_hash", ""));
        hash.check();
        return user.setPasswordHash(hash.base64())
                .setHashingAlgorithm(hash.algorithm())
                .build();
    }

    public static AlterAccountRequest permission(String host, String user, JsonNode json) {
        for (String field : List.of("configure", "write", "read")) NameRegex.check(text(json, field));
        return AlterAccountRequest.newBuilder()
                .setName(user)
                .addGranted(HostPermission.newBuilder()
                        .setVirtualHost(host)
                        .setConfigure(text(json, "configure"))
                        .setWrite(text(json, "write"))
                        .setRead(text(json, "read")))
                .build();
    }

    /** Refuses a virtual host whose queues would get another type here. */
    public static void checkHostSettings(JsonNode json) {
        String type = text(json, "default_queue_type", text(json.path("metadata"), "default_queue_type", ""));
        if (!List.of("", "classic", "undefined").contains(type))
            throw invalid("a virtual host cannot have the default queue type " + type
                    + ": declare its queues with x-queue-type");
    }

    /** Returns the request for a virtual host. It has a description only if the JSON has one, or tags, as a list or with commas. */
    public static CreateVirtualHostRequest host(String name, JsonNode json) {
        CreateVirtualHostRequest.Builder host =
                CreateVirtualHostRequest.newBuilder().setName(name);
        // RabbitMQ's exports have the two fields in "metadata".
        JsonNode fields = json.path("metadata").isObject() ? json.path("metadata") : json;
        if (!fields.hasNonNull("description") && !fields.hasNonNull("tags")) return host.build();
        JsonNode tags = fields.path("tags");
        host.getDescriptionBuilder()
                .setText(text(fields, "description", ""))
                .addAllTags(
                        tags.isArray()
                                ? Iterables.transform(tags, JsonNode::asText)
                                : Splitter.on(',')
                                        .trimResults()
                                        .omitEmptyStrings()
                                        .split(text(fields, "tags", "")));
        return host.build();
    }

    public static String text(JsonNode json, String field) {
        if (!json.path(field).isTextual()) throw invalid("the field " + field + " must be given, as a string");
        return json.path(field).asText();
    }

    public static String text(JsonNode json, String field, String otherwise) {
        return json.hasNonNull(field) ? text(json, field) : otherwise;
    }

    /** Also reads a number in a string, which rabbitmqadmin sends. */
    public static int number(JsonNode json, String field, int otherwise) {
        if (!json.hasNonNull(field)) return otherwise;
        if (whole(Doubles.tryParse(json.path(field).asText())) instanceof Long number && number == number.intValue())
            return number.intValue();
        throw invalid("the field " + field + " must be a whole number");
    }

    /** Also reads an empty array, which is how Erlang writes an empty table. */
    public static FieldTable table(JsonNode json, String field) {
        JsonNode table = json.path(field);
        if (!json.hasNonNull(field) || (table.isArray() && table.isEmpty())) return FieldTable.EMPTY;
        try {
            return FieldTable.parse(table.toString());
        } catch (IllegalArgumentException malformed) {
            throw invalid("the field " + field + " cannot be read: " + malformed.getMessage());
        }
    }

    private static boolean flag(JsonNode json, String field, boolean otherwise) {
        String text = json.path(field).asText(Boolean.toString(otherwise));
        if (!text.equals("true") && !text.equals("false"))
            throw invalid("the field " + field + " must be true or false");
        return Boolean.parseBoolean(text);
    }

    /** Turns a number such as 60000.0, which tools without integers write, into a {@code Long}. */
    private static @Nullable Object whole(@Nullable Object value) {
        return value instanceof Double number && number == Math.rint(number) ? (Object) number.longValue() : value;
    }

    static RefusedException invalid(String why) {
        return new RefusedException(ErrorCode.INVALID_CONFIG, why);
    }
}
