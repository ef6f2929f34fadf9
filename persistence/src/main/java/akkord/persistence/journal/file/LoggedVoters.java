package akkord.persistence.journal.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * The voters that the files of Raft's log name. Ratis notes them in a file of their own only when the entry has been applied: a
 * crash just before would else let a node forget with whom it votes.
 */
public final class LoggedVoters {

    private LoggedVoters() {}

    /** The last entry that changes them; null when there is none. The log must have been healed. */
    public static @Nullable LogEntryProto last(Path log) throws IOException {
        if (!Files.isDirectory(log)) return null;
        LogEntryProto last = null;
        try (var files = Files.newDirectoryStream(log, "log_*")) {
            for (Path file : files) {
                byte[] bytes = Files.readAllBytes(file);
                for (RaftLogFiles.Frame frame : RaftLogFiles.entries(bytes)) {
                    if (!changesVoters(bytes, frame)) continue;
                    LogEntryProto entry = LogEntryProto.parseFrom(input(bytes, frame));
                    if (last == null || entry.getIndex() > last.getIndex()) last = entry;
                }
            }
        }
        return last;
    }

    /** Looks at the fields' numbers only: what an entry holds may be large, and is of no interest here. */
    private static boolean changesVoters(byte[] bytes, RaftLogFiles.Frame frame) throws IOException {
        CodedInputStream in = input(bytes, frame);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == LogEntryProto.CONFIGURATIONENTRY_FIELD_NUMBER) return true;
            if (!in.skipField(tag)) return false;
        }
        return false;
    }

    private static CodedInputStream input(byte[] bytes, RaftLogFiles.Frame frame) {
        return CodedInputStream.newInstance(bytes, frame.from(), frame.length());
    }
}
