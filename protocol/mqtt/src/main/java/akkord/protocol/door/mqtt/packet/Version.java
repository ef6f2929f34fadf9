package akkord.protocol.door.mqtt.packet;

import java.util.Arrays;
import java.util.Optional;

/** The versions of the protocol. 3.1 is served like 3.1.1, because older clients fall back to it. */
public enum Version {
    V3_1(3, "3.1"),
    V3_1_1(4, "3.1.1"),
    V5(5, "5");

    private final int level;
    private final String text;

    Version(int level, String text) {
        this.level = level;
        this.text = text;
    }

    public static Optional<Version> ofLevel(int level) {
        return Arrays.stream(values()).filter(version -> version.level == level).findFirst();
    }

    /** The number in CONNECT. */
    public int level() {
        return level;
    }

    public String text() {
        return text;
    }
}
