package akkord.sharding.cli.sql;

import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.Token;
import akkord.sharding.client.ServerRefusedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.LineReader;
import org.jline.reader.ParsedLine;

/** Completes keywords, topics, and the columns of the topics that the statement names. */
final class SqlCompleter implements Completer {

    private static final List<String> KEYWORDS =
            List.of(("SELECT DISTINCT FROM WHERE GROUP ORDER BY HAVING LIMIT OFFSET JOIN LEFT ON USING WITH"
                            + " UNION BETWEEN LIKE NULL CASE WHEN THEN ELSE END INTERVAL FILTER OVER PARTITION DESC DESCRIBE SHOW TABLES SUBSCRIBE CREATE LIVE QUERY QUERIES INTO PAUSE RESUME RETRY DROP"
                            + " count sum min max avg date_trunc now latest tumble hop session window_start window_end")
                    .split(" "));

    private final StatementRunner runner;

    /** By the query that lists them. */
    private final Map<String, List<String>> names = new HashMap<>();

    SqlCompleter(StatementRunner runner) {
        this.runner = runner;
    }

    /** The topics may have changed. */
    void forget() {
        names.clear();
    }

    @Override
    public void complete(LineReader reader, ParsedLine line, List<Candidate> candidates) {
        List<String> topics = names("SHOW TABLES");
        topics.forEach(topic -> candidates.add(candidate(topic)));
        String previous = line.wordIndex() == 0 ? "" : line.words().get(line.wordIndex() - 1);
        if (previous.matches("(?i)from|join|describe|latest|\\\\d")) return;
        KEYWORDS.forEach(keyword -> candidates.add(new Candidate(keyword)));
        for (Token token : Lexer.tokens(line.line()))
            if (token.isName() && topics.contains(token.text()))
                names("DESCRIBE " + Lexer.quoteName(token.text())).forEach(column -> candidates.add(candidate(column)));
    }

    /** Is found by its bare name, and inserted with quotes if it needs them. */
    private static Candidate candidate(String name) {
        String shown = ResultTable.printable(name);
        return new Candidate(
                name.matches("[A-Za-z_]\\w*") ? name : Lexer.quoteName(shown), shown, null, null, null, null, true);
    }

    private List<String> names(String query) {
        return names.computeIfAbsent(query, absent -> {
            try {
                return runner.names(query);
            } catch (ServerRefusedException | InterruptedException unanswered) {
                // The statement will report it.
                return List.of();
            }
        });
    }
}
