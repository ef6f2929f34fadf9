package akkord.system;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** The chart on Kubernetes' real API server and controllers, with real nodes as its pods. The scenarios are in {@code chart.py}. */
@Tag("faults")
class HelmChartTest {

    private static final Path PROGRAMS = Path.of(System.getProperty(
            "akkord.kubernetes.programs", System.getProperty("user.home") + "/.cache/akkord/kubernetes-1.34"));
    private static final int MINUTES_MAX = 15;

    @TempDir
    Path folder;

    @BeforeAll
    static void install() {
        assumeTrue(succeeds("unshare --net --mount --pid --fork true"), "pods need Linux's namespaces, and root");
        Debian.needs("python3-confluent-kafka", "/usr/lib/python3/dist-packages/confluent_kafka/__init__.py");
        Debian.needs("iproute2", "/sbin/ip");
        for (String program : List.of("curl", "kcat", "openssl")) Debian.needs(program, "/usr/bin/" + program);
        if (Stream.of("etcd", "kube-apiserver", "kube-controller-manager", "helm")
                .allMatch(program -> Files.exists(PROGRAMS.resolve("bin").resolve(program)))) return;
        assumeTrue(succeeds("command -v micromamba"), "Kubernetes is installed from conda-forge, by micromamba");
        ProcessBuilder create = new ProcessBuilder("micromamba", "create", "-y", "-p", PROGRAMS.toString());
        create.command().addAll(List.of("-c", "conda-forge", "kubernetes-server=1.34", "etcd", "kubernetes-helm"));
        Ran.of(create).succeeded();
    }

    @Test
    void claimsGrowAndNodesServeUnderTheirNamesWithTlsAndScram() {
        passes("storage", "names", "secured");
    }

    @Test
    @EnabledIfSystemProperty(named = "akkord.kubernetes.rolling", matches = "true", disabledReason = "takes minutes")
    void anUpgradeBesideEvictionsRefusesNoWrite() {
        passes("rolling", "secured_three");
    }

    private void passes(String... scenarios) {
        Path script = Akkord.home().resolve("src/test/clients/kubernetes/chart.py");
        ProcessBuilder python = new ProcessBuilder("/usr/bin/python3", "-B", script.toString(), folder.toString());
        python.command().addAll(List.of(scenarios));
        python.environment().put("JAVA_HOME", System.getProperty("java.home"));
        python.environment().put("PATH", PROGRAMS + "/bin:/usr/bin:/bin:/usr/sbin:/sbin");
        Ran.of(python, new byte[0], MINUTES_MAX).succeeded();
    }

    private static boolean succeeds(String command) {
        return Ran.of(new ProcessBuilder("sh", "-c", command)).exitCode() == 0;
    }
}
