package akkord.protocol.door.kafka.rights;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The context in which a guard checks one request. */
final class Inspection {
    static final short TOPIC_DENIED = Errors.TOPIC_AUTHORIZATION_FAILED.code();

    private final Call call;
    private final MetadataCache metadata;
    private boolean answered;

    /** A part that was taken out of its request, and why. */
    record Denied<P>(P part, short code, String message) {}

    Inspection(Call call, MetadataCache metadata) {
        this.call = call;
        this.metadata = metadata;
    }

    Rights rights() {
        return call.rights();
    }

    short version() {
        return call.version();
    }

    MetadataImage image() {
        return metadata.image();
    }

    /** Responds directly; the handler does not run. */
    void answer(ApiMessage response) {
        answered = true;
        call.answer(response);
    }

    void leaveTopicsToHandler(Operation needed) {
        call.restrictTopics(topic -> rights().authorize(needed, Resource.topic(topic)));
    }

    boolean isAnswered() {
        return answered;
    }

    /** Modifies the handler's response, on the thread that produces it. */
    <R extends ApiMessage> void amend(Class<R> kind, Consumer<R> amendment) {
        call.amendAnswer(response -> amendment.accept(kind.cast(response)));
    }

    /** Null: allowed. */
    @Nullable
    Refusal refusal(Operation needed, Resource resource) {
        return rights().authorize(needed, resource) ? null : Rights.refusal(needed, resource);
    }

    /**
     * Checks a topic given by id, or else by name. Refuses an unknown id here, because the handler might resolve it a
     * moment later, unchecked.
     */
    @Nullable
    Refusal topicRefusal(Operation needed, String name, Uuid id) {
        String known = topicName(name, id);
        if (known == null) return new Refusal(ErrorCode.UNKNOWN_TOPIC_ID, "there is no topic with this id");
        if (rights().authorize(needed, Resource.topic(known))) return null;
        return Rights.refusal(needed, Resource.topic(id.equals(Uuid.ZERO_UUID) ? name : "with id " + id));
    }

    /** Checks the dead-letter queue that these topic settings name, if any. Null: allowed. */
    <S> @Nullable Refusal deadLetterQueueRefusal(
            Collection<S> settings, Function<S, String> name, Function<S, @Nullable String> value) {
        for (S setting : settings) {
            String text = name.apply(setting).equals(QueueConfig.KEY) ? value.apply(setting) : null;
            if (text == null) continue;
            Refusal why = QueueConfig.refusalOfRights(Map.of(QueueConfig.KEY, text), rights())
                    .orElse(null);
            if (why != null) return why;
        }
        return null;
    }

    @Nullable
    String topicName(String name, Uuid id) {
        return id.equals(Uuid.ZERO_UUID) ? name : image().topicNames().get(Ids.ours(id));
    }

    boolean seesTopic(@Nullable String name) {
        return name != null && rights().sees(Resource.topic(name));
    }

    <P> List<Denied<P>> takeTopics(Operation needed, @Nullable Collection<P> parts, Function<P, String> name) {
        return take(parts, part -> refusal(needed, Resource.topic(name.apply(part))));
    }

    <P> List<Denied<P>> takeGroups(Operation needed, Collection<P> parts, Function<P, String> name) {
        return take(parts, part -> refusal(needed, Resource.group(name.apply(part))));
    }

    /** Takes the parts that have a refusal out of the request. */
    static <P> List<Denied<P>> take(@Nullable Collection<P> parts, Function<P, @Nullable Refusal> refusal) {
        if (parts == null) return List.of();
        List<Denied<P>> denied = new ArrayList<>();
        parts.removeIf(part -> {
            Refusal why = refusal.apply(part);
            if (why != null) denied.add(new Denied<>(part, why.code().number(), why.message()));
            return why != null;
        });
        return denied;
    }

    /** The handler's entries, and one for each denied part. */
    static <P, E> List<E> with(List<E> answered, List<Denied<P>> denied, Function<Denied<P>, E> entry) {
        return denied.isEmpty()
                ? answered
                : Stream.concat(answered.stream(), denied.stream().map(entry)).toList();
    }

    static <E> List<E> only(Collection<E> entries, Predicate<E> visible) {
        return entries.stream().filter(visible).toList();
    }

    static <P, E> List<E> each(Collection<P> parts, Function<P, E> entry) {
        return parts.stream().map(entry).toList();
    }
}
