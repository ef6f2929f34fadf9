package akkord.protocol.door.mqtt.packet;

/** @param text a sentence for the log and for the reason string of version 5; may be empty */
public record Reason(ReasonCode code, String text) {

    public static final Reason SUCCESS = new Reason(ReasonCode.SUCCESS, "");

    private static final int QUOTED_CHARS_MAX = 100;

    /** A client's text in quotes, shortened and without control characters, so that it is safe in a log line. */
    public static String quoted(String text) {
        String shown = text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "...";
        return '"' + shown.replaceAll("[\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}]", "?") + '"';
    }
}
