package akkord.protocol.services.sql.live;

import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.sql.Lexer;

/** Pauses the stored queries that are written in the SQL dialect of 0.3.0, since today's dialect would change their results unnoticed. */
final class OldDialect {
    private OldDialect() {}

    static boolean isUsedBy(LiveDefinition definition) {
        return !definition.getHasLevelFiveResults() || definition.getHasLegacyDialect();
    }

    /** Returns the definition, paused if it is in the old dialect. */
    static LiveDefinition pause(LiveDefinition stored) {
        return isUsedBy(stored) ? stored.toBuilder().setPaused(true).build() : stored;
    }

    /** Marks the definition as one in today's dialect. */
    static LiveDefinition.Builder clear(LiveDefinition.Builder definition) {
        return definition.setHasLevelFiveResults(true).clearHasLegacyDialect();
    }

    static String reasonForPause(String query) {
        return "it is written in the SQL dialect of Akkord 0.3.0, which was removed; RESUME LIVE QUERY "
                + Lexer.quoteName(query)
                + " continues from its checkpoint in today's dialect, whose results can differ";
    }
}
