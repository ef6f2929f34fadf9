package akkord.sharding.cli.sql;

import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.Token;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jline.reader.EOFError;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** The interactive shell: statements over several lines, history, completion, and Ctrl-C to cancel. */
final class SqlShell {

    private static final String HISTORY_FILE = ".akkord_sql_history";

    private static final String HELP = """
            End a statement with a semicolon. Tab completes keywords, topics and columns. Ctrl-C cancels.
              \\d                      list the topics
              \\d TOPIC                list a topic's columns
              \\o table | csv | json   choose the output format
              \\q                      quit""";

    private final StatementRunner runner;
    private final PrintWriter out;
    private final PrintWriter err;
    private ResultFormat format;

    SqlShell(StatementRunner runner, ResultFormat format, PrintWriter out, PrintWriter err) {
        this.runner = runner;
        this.format = format;
        this.out = out;
        this.err = err;
    }

    void run() throws IOException, InterruptedException {
        try (Terminal terminal = TerminalBuilder.builder()
                .system(true)
                .provider("exec")
                .dumb(true)
                .build()) {
            SqlCompleter completer = new SqlCompleter(runner);
            LineReader reader = reader(terminal, completer);
            terminal.handle(Terminal.Signal.INT, signal -> runner.cancel());
            out.println("End a statement with a semicolon. \\? lists the commands, and \\q quits.");
            for (String input = read(reader); !List.of("\\q", "quit", "exit").contains(input); input = read(reader)) {
                try {
                    if (input.startsWith("\\"))
                        command(input.replaceFirst(";$", "").split("\\s+", 2));
                    else runner.runAll(input, format);
                } catch (ServerRefusedException refused) {
                    err.println("akkord: " + refused.getMessage());
                }
                completer.forget();
            }
        }
    }

    private String read(LineReader reader) {
        out.flush();
        err.flush();
        try {
            return reader.readLine("akkord> ").strip();
        } catch (UserInterruptException discarded) {
            return "";
        } catch (EndOfFileException ended) {
            return "\\q";
        }
    }

    private void command(String[] words) throws InterruptedException {
        String argument = words.length > 1 ? words[1] : "";
        if (List.of("\\d", "\\dt").contains(words[0]))
            runner.runAll(
                    argument.isEmpty() ? "SHOW TABLES" : "DESCRIBE " + Lexer.quoteName(argument.replace("\"", "")),
                    format);
        else if (words[0].equals("\\o") && argument.matches("(?i)table|csv|raw_csv|spreadsheet|json"))
            format = ResultFormat.valueOf(argument.toUpperCase(Locale.ROOT));
        else out.println(HELP);
    }

    private static LineReader reader(Terminal terminal, SqlCompleter completer) {
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return LineReaderBuilder.builder()
                .terminal(terminal)
                .parser(new StatementParser())
                .completer(completer)
                .variable(LineReader.HISTORY_FILE, Path.of(home, HISTORY_FILE))
                .variable(LineReader.SECONDARY_PROMPT_PATTERN, "   ...> ")
                // In SQL an exclamation mark and a backslash are ordinary characters.
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .option(LineReader.Option.CASE_INSENSITIVE, true)
                .build();
    }

    /** Asks for another line until the input ends with a semicolon, and splits it into words for completion. */
    private static final class StatementParser extends DefaultParser {

        StatementParser() {
            setEscapeChars(new char[0]);
            setQuoteChars(new char[0]);
        }

        @Override
        public boolean isDelimiterChar(CharSequence buffer, int position) {
            return Character.isWhitespace(buffer.charAt(position))
                    || "(),.;=<>+*/:".indexOf(buffer.charAt(position)) >= 0;
        }

        @Override
        public ParsedLine parse(String line, int cursor, ParseContext context) {
            List<Token> tokens = Lexer.tokens(line);
            boolean isComplete = tokens.isEmpty()
                    || tokens.get(tokens.size() - 1).is(";")
                    || tokens.get(0).is("\\")
                    || (tokens.size() == 1 && tokens.get(0).isAny("quit", "exit"));
            if (context == ParseContext.ACCEPT_LINE && !isComplete) throw new EOFError(-1, cursor, "no semicolon yet");
            return super.parse(line, cursor, context);
        }
    }
}
