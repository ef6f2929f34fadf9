package akkord.protocol.door.grpc.access;

import akkord.protocol.door.grpc.port.HttpPort;
import akkord.protocol.quota.QuotaLedger;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.listener.ListenerSecurity;

/** Who may come in at the gRPC port, what they may do, and how much they may take. */
public record DoorSecurity(ListenerSecurity listener, Authorizer authorizer, QuotaLedger quotas) {
    public static final DoorSecurity OPEN = new DoorSecurity(ListenerSecurity.OPEN, Authorizer.NONE, QuotaLedger.NONE);

    public HttpPort.Protection protection() {
        return new HttpPort.Protection(
                listener.tls().map(tls -> tls::serverEngine),
                listener.protocol().hasSasl(),
                quotas);
    }
}
