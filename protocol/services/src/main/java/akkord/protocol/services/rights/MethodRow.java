package akkord.protocol.services.rights;

import akkord.protocol.quota.PartitionCounts;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import com.google.protobuf.Message;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rights that one gRPC method requires. The functions take the messages of the row's method; a function for another type
 * fails every call.
 *
 * @param method the gRPC name, such as {@code akkord.v1.Topics/Create}
 * @param check checks each request; throws a RefusedException, or returns the request, possibly restricted
 * @param filter returns the part of each response that the caller may see; null if none
 * @param quota the quota charged besides request time: for request bytes, response bytes, or {@code partitions}
 * @param partitions the number of partitions that a request would create or delete
 */
public record MethodRow(
        String method,
        Audience audience,
        BiFunction<Rights, Message, Message> check,
        Filter<Message> filter,
        @Nullable QuotaKind quota,
        ToLongBiFunction<Message, PartitionCounts> partitions) {

    /** The callers that are admitted to the check. */
    public enum Audience {
        /** Also without credentials. */
        ANYBODY,
        USERS,
        /** Only nodes, if there is an authorizer; no ACL can grant it. */
        NODES
    }

    /** Returns the part of a response that a caller may see; in a stream, null drops the message. */
    @FunctionalInterface
    public interface Filter<R> {
        @Nullable
        R visible(Rights rights, R answer);
    }

    /** A row that admits every user, until checks are added. */
    public static MethodRow of(String method) {
        return new MethodRow(
                method,
                Audience.USERS,
                (rights, request) -> request,
                (rights, answer) -> answer,
                null,
                (request, counts) -> 0);
    }

    /** @param method a method of {@code akkord.v1}, such as {@code Topics/Create} */
    public static MethodRow row(String method) {
        return of("akkord.v1." + method);
    }

    public MethodRow openTo(Audience who) {
        return new MethodRow(method, who, check, filter, quota, partitions);
    }

    public MethodRow needsOnCluster(Operation operation) {
        return checks((Rights rights, Message request) -> rights.require(operation, Resource.CLUSTER));
    }

    public <Q extends Message> MethodRow needs(Operation operation, ResourceType type, Function<Q, String> name) {
        return checks((Rights rights, Q request) -> rights.require(operation, new Resource(type, name.apply(request))));
    }

    public <Q extends Message, P> MethodRow needsEach(
            Operation operation, ResourceType type, Function<Q, List<P>> parts, Function<P, String> name) {
        return checks((Rights rights, Q request) -> parts.apply(request).stream()
                .map(name)
                .distinct()
                .forEach(each -> rights.require(operation, new Resource(type, each))));
    }

    public <Q extends Message> MethodRow checks(BiConsumer<Rights, Q> more) {
        return restricts((Rights rights, Q request) -> {
            more.accept(rights, request);
            return request;
        });
    }

    @SuppressWarnings("unchecked") // see above
    public <Q extends Message> MethodRow restricts(BiFunction<Rights, Q, Q> more) {
        return new MethodRow(
                method,
                audience,
                (rights, request) -> more.apply(rights, (Q) check.apply(rights, request)),
                filter,
                quota,
                partitions);
    }

    @SuppressWarnings("unchecked") // see above
    public <R extends Message> MethodRow shows(Filter<R> visible) {
        return new MethodRow(method, audience, check, (Filter<Message>) visible, quota, partitions);
    }

    public MethodRow counts(QuotaKind bytes) {
        return new MethodRow(method, audience, check, filter, bytes, partitions);
    }

    @SuppressWarnings("unchecked") // see above
    public <Q extends Message> MethodRow mutates(ToLongBiFunction<Q, PartitionCounts> count) {
        return new MethodRow(method, audience, check, filter, QuotaKind.CONTROLLER_MUTATION_RATE, (ToLongBiFunction<
                        Message, PartitionCounts>)
                count);
    }
}
