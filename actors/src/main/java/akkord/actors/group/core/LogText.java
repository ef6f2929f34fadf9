package akkord.actors.group.core;

import akkord.actors.group.core.consumer.MemberProfile;
import org.jspecify.annotations.Nullable;

/** Makes client-supplied names and reasons safe for a log line. */
final class LogText {

    private static final int CHARS_MAX = 200;
    private static final int ID_CHARS = 6;

    private LogText() {}

    static String memberName(String id, @Nullable String instanceId, MemberProfile profile) {
        return memberName(id, instanceId, profile.clientId(), profile.clientHost());
    }

    /**
     * The member's instance id or client id, and its host. Default client ids are not unique, so the end of the member
     * id is added to a client id.
     */
    static String memberName(String id, @Nullable String instanceId, String clientId, String clientHost) {
        if (instanceId != null) return of(instanceId + "@" + clientHost);
        String end = id.substring(Math.max(0, id.length() - ID_CHARS));
        return of(clientId + "@" + clientHost) + "#" + of(end);
    }

    static String of(String text) {
        String cut = text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "...";
        return cut.codePoints()
                .map(each -> Character.isISOControl(each) ? '?' : each)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
