package akkord.protocol.services.access;

import akkord.protocol.security.Caller;
import akkord.protocol.security.authorization.AuditLog;
import akkord.protocol.time.Stages;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Records the calls that change users, rights, settings, topics or the cluster in the audit log. */
final class AuditedCalls {
    /** Matches by the verb, so that new methods are recorded too. */
    private static final Pattern CHANGES = Pattern.compile(
            ".*/(Set(?!Offsets)|Add|Remove|Alter|Update|Create|Delete|Purge|Import|Restore(User|Settings|AuditEvents)|Upgrade|Promote|Pause|Resume|Drain|Undrain|Move|Kick|Bind|Unbind).*");

    private AuditedCalls() {}

    static CompletionStage<Message> recorded(
            Caller caller, String method, Message request, CompletionStage<Message> response) {
        if (!AuditLog.hasTopic() || caller.node() || !CHANGES.matcher(method).matches()) return response;
        return response.whenComplete((answer, failure) -> AuditLog.changed(
                caller,
                method,
                describe(request),
                failure == null ? "" : String.valueOf(Stages.cause(failure).getMessage())));
    }

    private static String describe(Object value) {
        if (value instanceof String text) return '"' + TextFormat.escapeDoubleQuotesAndBackslashes(text) + '"';
        if (value instanceof ByteString bytes) return bytes.size() + " bytes";
        if (value instanceof List<?> all)
            return all.stream().map(AuditedCalls::describe).toList().toString();
        if (!(value instanceof Message message)) return value.toString();
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        if (message.getDescriptorForType().getOptions().getMapEntry())
            return field(message.getField(fields.get(0)).toString(), message.getField(fields.get(1)));
        return message.getAllFields().entrySet().stream()
                .map(set -> field(set.getKey().getName(), set.getValue()))
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String field(String name, Object value) {
        return name + "=" + (AuditLog.isSecret(name) ? "(hidden)" : describe(value));
    }
}
