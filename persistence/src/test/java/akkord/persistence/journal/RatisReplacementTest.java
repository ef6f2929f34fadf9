package akkord.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;

/** Every journal makes this check when it opens, so each test that starts a node also checks that node's class path. */
class RatisReplacementTest {

    private static final ClassLoader LOADER = RaftServer.class.getClassLoader();

    @Test
    void theReplacementsAreLoaded() throws IOException {
        RatisReplacement.checkLoadedBy(LOADER);
    }

    @Test
    void everyClassInAPackageOfRatisIsChecked() throws Exception {
        Path sources = Path.of("src/main/java");
        try (Stream<Path> files = Files.walk(sources.resolve("org"))) {
            assertThat(files.map(file -> sources.relativize(file).toString())
                            .filter(name -> name.endsWith(".java") && !name.endsWith("package-info.java"))
                            .map(name -> name.replace(".java", "").replace(File.separatorChar, '.')))
                    .containsExactlyInAnyOrderElementsOf(RatisReplacement.CLASSES);
        }
    }

    @Test
    void anOriginalThatComesFirstOnTheClassPathIsNamed() throws IOException {
        for (String name : RatisReplacement.CLASSES)
            assertThatThrownBy(() -> RatisReplacement.checkLoadedBy(new OriginalFirst(name)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("Ratis' own " + name);
    }

    /** Loads one class from the jar of Ratis. */
    private static final class OriginalFirst extends ClassLoader {
        private final String original;

        OriginalFirst(String original) {
            super(LOADER);
            this.original = original;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.equals(original)) return super.loadClass(name, resolve);
            URL inRatis = LOADER.resources(name.replace('.', '/') + ".class")
                    .filter(url -> url.toString().matches(".*/ratis-[^/]*\\.jar!.*"))
                    .findFirst()
                    .orElseThrow();
            try (InputStream in = inRatis.openStream()) {
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
    }
}
