package akkord.persistence.log;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The settings of the background check for damage: the block {@code akkord.scrub}, explained in {@code reference.conf}.
 *
 * @param interval the time between the starts of two passes; zero disables the check
 * @param delay the wait after the node starts
 */
public record ScrubSettings(Duration interval, long bytesPerSecond, Duration delay) {

    /** @param config the whole configuration of the node */
    public static ScrubSettings from(Config config) {
        Config scrub = config.getConfig("akkord.scrub");
        return new ScrubSettings(
                scrub.getDuration("interval"), scrub.getBytes("bytes-per-second"), scrub.getDuration("delay"));
    }
}
