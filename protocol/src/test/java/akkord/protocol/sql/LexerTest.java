package akkord.protocol.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LexerTest {

    @Test
    void semicolonsInQuotesAndCommentsEndNoStatement() {
        String first = "SELECT ';''', \";\", E'\\';', $x$;$$;$x$ /* ; /* ; */ ; */ -- ;\n 1";

        assertThat(Lexer.statements(" ;" + first + ";; SELECT 2"))
                .containsExactly(new Lexer.Statement(first, 2), new Lexer.Statement("SELECT 2", first.length() + 5));
    }

    @Test
    void operatorsNumbersAndEscapesAreReadAsInPostgres() {
        assertThat(Lexer.tokens("a->>-1::x<=-.5e-3*$12 E'\\x41\\n\\101\\u00e9'").stream()
                        .map(Token::text))
                .containsExactly("a", "->>", "-", "1", "::", "x", "<=", "-", ".5e-3", "*", "12", "A\nAé");
    }

    @Test
    void anyTextIsSplitWithoutAnException() {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        String letters = "'\"$eE\\/*-1.xu \n:é";
        for (int run = 0; run < 20_000; run++) {
            StringBuilder sql = new StringBuilder();
            for (int left = random.nextInt(12); left > 0; left--)
                sql.append(letters.charAt(random.nextInt(letters.length())));
            int end = 0;
            for (Token token : Lexer.tokens(sql.toString())) {
                if (token.start() < end || token.end() <= token.start() || token.end() > sql.length())
                    throw new AssertionError(token + " in " + sql + ", -Dseed=" + seed);
                end = token.end();
            }
        }
    }

    @Test
    void anArraysTextIsReadAsItWasWritten() {
        List<String> elements = Arrays.asList("a b", null, "NULL", "", "\\\",{}", " x ");

        assertThat(ArrayText.parse(ArrayText.format(elements))).isEqualTo(elements);
        assertThat(ArrayText.parse("{ 1 , null }")).containsExactly("1", null);
        for (String malformed : List.of("1", "{1,}", "{{1}}", "{\"a}", "{"))
            assertThatThrownBy(() -> ArrayText.parse(malformed), malformed).isInstanceOf(SqlFailure.class);
    }
}
