package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

/** Stored forms that 0.4.0 added beside those that {@link LevelFourData} gets there: a policy, a changed queue, and a view. */
record LevelFiveData(RunningNode node) {

    /** The view reads a topic of {@link LevelFourData}. */
    void write() {
        run("queue", "create", "limited");
        run("queue", "alter", "limited", "--retry=7s");
        run("policy", "set", "limits", "^limited", "max-length=4711");
        run("sql", "CREATE VIEW fifties AS SELECT amount * 3 AS tripled FROM purchases WHERE amount = 50");
    }

    void check() {
        assertThat(run("queue", "describe", "limited")).contains("4711", "limits", "7");
        assertThat(run("sql", "SELECT tripled FROM fifties")).contains("150");
    }

    private String run(String... arguments) {
        return node.run(arguments).succeeded().out();
    }
}
