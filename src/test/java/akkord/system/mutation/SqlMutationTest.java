package akkord.system.mutation;

import akkord.protocol.services.sql.live.LiveStatement;
import akkord.protocol.sql.DeclaredColumn;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class SqlMutationTest {

    @Test
    void tokensAndStatements() throws Exception {
        Mutator.checkText(
                List.of(
                        "select \"a\"\"b\", 'it''s', 1.5e-3, $1::int /* a /* b */ */ from t -- c\n; select x->>'y'",
                        "select E'\\n\\x41\\101\\u00e4\\U0001F600', $tag$ ; $tag$, $$a$$, .5, a[1]"),
                SqlFailure.class,
                text -> {
                    Lexer.statements(text);
                    Lexer.tokens(text);
                });
    }

    @Test
    void statementsAboutLiveQueries() throws Exception {
        Mutator.checkText(
                List.of(
                        "create live query if not exists q into t with (lateness = '5 seconds') as select 1 from t",
                        "subscribe with (lateness = '2 minutes') select * from t",
                        "drop live query if exists q"),
                SqlFailure.class,
                text -> LiveStatement.parse(text, Duration.ofSeconds(1)));
    }

    @Test
    void declaredColumns() throws Exception {
        Mutator.checkText(
                List.of("id bigint, \"Price\" numeric(10, 2), at timestamp with time zone, name text"),
                SqlFailure.class,
                DeclaredColumn::parse);
    }
}
