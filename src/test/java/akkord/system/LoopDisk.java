package akkord.system;

import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;

/** An ext4 file system on a loop device, which can lose everything that was not flushed. It takes Linux and root. */
final class LoopDisk implements AutoCloseable {

    private static final long BYTES = 1L << 30;

    /** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: neither data nor the file system's journal is written any more. */
    private static final String SHUT_DOWN =
            "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack('I', 2))";

    private final Path folder;
    private final Path image;

    /** Mounts a new file system at that folder. */
    LoopDisk(Path folder) throws IOException {
        Debian.needs("e2fsprogs", "/sbin/mkfs.ext4");
        Debian.needs("python3", "/usr/bin/python3");
        this.folder = Files.createDirectories(folder);
        this.image = folder.resolveSibling(folder.getFileName() + ".img");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES);
        }
        run("/sbin/mkfs.ext4", "-q", "-b", "4096", image.toString());
        mount();
    }

    /** Stops all writes to the device at once, as a power failure does. */
    void losePower() {
        run("/usr/bin/python3", "-c", SHUT_DOWN, folder.toString());
    }

    /** Mounts what has reached the device. No process may have a file open. */
    void remount() {
        run("umount", folder.toString());
        mount();
    }

    /** The long interval keeps the file system from committing by itself what a program forgot to flush. */
    private void mount() {
        run("mount", "-o", "loop,commit=600", image.toString(), folder.toString());
    }

    private static void run(String... command) {
        Ran.of(new ProcessBuilder(command)).succeeded();
    }

    @Override
    public void close() {
        run("umount", "-l", folder.toString());
    }
}
