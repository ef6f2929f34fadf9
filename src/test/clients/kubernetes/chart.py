"""Installs the Helm chart on a real control plane, and runs real nodes as its pods. Needs Linux and root.

    python3 chart.py FOLDER SCENARIO...

FOLDER is an empty one for data and logs. The PATH must have etcd, kube-apiserver, kube-controller-manager and helm. CHART_VALUES may hold
further values for `helm --set`, such as longer timeouts for a busy machine.
"""
import base64
import collections
import json
import os
import sys
import threading
import time
from pathlib import Path

from cluster import CORE, DOMAIN, MACHINE, Cluster, eventually, run

CHECKOUT = Path(__file__).resolve().parents[4]
CHART = CHECKOUT / "sharding/packages/helm"
FIRST_CHART_COMMIT = "55d5d40d"


def first_chart(cluster):
    """The first released chart; the present one in a checkout without that history."""
    archive, chart = cluster.folder / "first.tar", cluster.folder / "first-chart"
    if run("git", "-C", CHECKOUT, "archive", "-o", archive, FIRST_CHART_COMMIT + ":sharding/packages/helm", check=False).returncode:
        print("the git history lacks the first chart, so the upgrade begins at the present one")
        return CHART
    chart.mkdir(exist_ok=True)
    run("tar", "-xf", archive, "-C", chart)
    return chart


def ready(cluster, *names):
    return eventually(f"{names} are ready", lambda: all(name in cluster.pods and cluster.pods[name].ready for name in names))


def uninstall(cluster, release):
    """No pod waits in its preStop hook for the others to return."""
    cluster.helm("uninstall", release)
    eventually("the pods are gone", lambda: not cluster.get(f"{CORE}/pods")["items"])


def storage(cluster):
    """A release of the first chart gets larger claims, and so does a node that is added later. No node runs."""
    def sizes(count, size):
        eventually(f"{count} claims are bound and ask for {size}", lambda: [("Bound", size)] * count == [
            (claim["status"]["phase"], claim["spec"]["resources"]["requests"]["storage"])
            for claim in cluster.get(f"{CORE}/persistentvolumeclaims")["items"] if claim["metadata"]["name"].startswith("data-disks-")])

    cluster.runs_nodes = False
    cluster.helm("install", "disks", first_chart(cluster), "--set", "trustedNetwork=true")
    sizes(3, "20Gi")
    refused = cluster.helm("upgrade", "disks", CHART, "--set", "storage.size=30Gi", check=False)
    assert "set trustedNetwork=true" in refused.stderr, refused
    cluster.helm("upgrade", "disks", CHART, "--reuse-values", "--set", "storage.size=30Gi")
    sizes(3, "30Gi")
    cluster.helm("upgrade", "disks", CHART, "--set", "storage.size=30Gi,nodes=4,external.enabled=true,external.domain=example.org",
                 "--set", "trustedNetwork=true,external.allowAnonymous=true")
    sizes(4, "30Gi")
    assert cluster.get(f"{CORE}/services/disks-3-external")["spec"]["selector"]["statefulset.kubernetes.io/pod-name"] == "disks-3"
    uninstall(cluster, "disks")
    cluster.runs_nodes = True


def customised(cluster):
    """The values for variables, the account, labels and security contexts reach the pod. No node runs."""
    cluster.runs_nodes = False
    cluster.helm("install", "own", CHART, "--set", "nodes=1,env[0].name=AWS_REGION,env[0].value=eu-central-1,envFrom[0].secretRef.name=keys",
                 "--set", "serviceAccount.create=true,serviceAccount.annotations.role=writer,labels.team=data,podLabels.identity=used",
                 "--set", "podSecurityContext.fsGroup=null,securityContext.runAsUser=1234")
    eventually("the pod exists", lambda: cluster.call("GET", f"{CORE}/pods/own-0")[0] == 200)
    pod = cluster.get(f"{CORE}/pods/own-0")
    spec, container = pod["spec"], pod["spec"]["containers"][0]
    assert {"name": "AWS_REGION", "value": "eu-central-1"} in container["env"], container
    assert container["envFrom"] == [{"secretRef": {"name": "keys"}}], container
    assert cluster.get(f"{CORE}/serviceaccounts/{spec['serviceAccountName']}")["metadata"]["annotations"]["role"] == "writer"
    assert {"team": "data", "identity": "used"}.items() <= pod["metadata"]["labels"].items(), pod["metadata"]
    service = cluster.get(f"{CORE}/services/own")
    assert service["metadata"]["labels"]["team"] == "data" and "team" not in service["spec"]["selector"], service
    assert "fsGroup" not in spec["securityContext"] and spec["securityContext"]["runAsNonRoot"], spec
    assert container["securityContext"]["runAsUser"] == 1234 and container["securityContext"]["readOnlyRootFilesystem"], container
    uninstall(cluster, "own")
    cluster.runs_nodes = True


def generated(cluster):
    """With its defaults the chart generates a secret and an administrator, and keeps both over an upgrade and a new installation."""
    def secrets():
        return {name: cluster.get(f"{CORE}/secrets/fresh-{name}")["data"] for name in ["admin", "cluster"]}

    notes = cluster.helm("install", "fresh", CHART, "--set", "nodes=1").stdout
    assert "kubectl get secret fresh-admin" in notes, notes
    first = secrets()
    password = base64.b64decode(first["admin"]["password"]).decode()
    ready(cluster, "fresh-0")
    pod = cluster.pods["fresh-0"]
    assert pod.status_of("/topics") == "401"
    assert pod.status_of("/topics", "--user", f"admin:{password}") == "200"
    pod.exec("akkord", "cluster", "describe")

    cluster.helm("upgrade", "fresh", CHART, "--set", "nodes=1")
    assert secrets() == first
    refused = cluster.helm("upgrade", "fresh", CHART, "--set", "nodes=1,trustedNetwork=true", check=False)
    assert "cannot remove them" in refused.stderr, refused
    uninstall(cluster, "fresh")

    cluster.runs_nodes = False
    cluster.helm("install", "fresh", CHART, "--set", "nodes=1")
    assert secrets() == first
    uninstall(cluster, "fresh")
    cluster.runs_nodes = True


def names(cluster):
    """A node answers under every name that Kubernetes gives it, and under no foreign one."""
    cluster.helm("install", "plain", CHART, "--set", "nodes=1,trustedNetwork=true,allowedHosts={log.example.org}")
    ready(cluster, "plain-0")
    known = ["plain", "plain.default", "plain.default.svc", f"plain.default.svc.{DOMAIN}", "plain-nodes.default", "plain-0.plain-nodes",
             "plain-0.plain-nodes.default", f"plain-0.plain-nodes.default.svc.{DOMAIN}.", "log.example.org"]
    statuses = {name: cluster.pods["plain-0"].status_of("/topics", "-H", f"Host: {name}:8080") for name in known + ["other.example.org"]}
    assert statuses == {**dict.fromkeys(known, "200"), "other.example.org": "421"}, statuses
    uninstall(cluster, "plain")


def secured(cluster, nodes=1):
    """TLS with required client certificates, SCRAM, a NodePort for each pod, and a ServiceMonitor."""
    refused = cluster.helm("template", CHART, "--set", "trustedNetwork=true,external.enabled=true,external.type=NodePort", check=False)
    assert "open to anyone" in refused.stderr, refused
    key, certificate = cluster.folder / "node.key", cluster.folder / "node.crt"
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=node", "-keyout", key, "-out", certificate,
        "-addext", f"subjectAltName=DNS:*.safe-nodes.default.svc.{DOMAIN}")
    for name, data in {"tls": {"tls.key": key.read_text(), "tls.crt": certificate.read_text(), "ca.crt": certificate.read_text()},
                       "admin": {"username": "admin", "password": "for-tests"}, "shared": {"secret": "0123456789abcdef" * 4}}.items():
        cluster.create(f"{CORE}/secrets", name, stringData=data)
    cluster.create("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "servicemonitors.monitoring.coreos.com", spec={
        "group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"plural": "servicemonitors", "kind": "ServiceMonitor"},
        "versions": [{"name": "v1", "served": True, "storage": True,
                      "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]})
    monitors = "/apis/monitoring.coreos.com/v1/namespaces/default/servicemonitors"
    eventually("the API server knows ServiceMonitors",
               lambda: all(cluster.call("GET", path)[0] == 200 for path in [monitors, "/apis/monitoring.coreos.com/v1"]))
    cluster.helm("install", "safe", CHART, "--set", f"nodes={nodes},tls.secretName=tls,tls.clientAuth=required,scram.secretName=admin",
                 "--set", "clusterSecretName=shared,external.enabled=true,external.type=NodePort",
                 "--set", "serviceMonitor.enabled=true,serviceMonitor.basicAuthSecretName=admin")
    ready(cluster, *[f"safe-{number}" for number in range(nodes)])
    pod = cluster.pods["safe-0"]
    assert pod.status_of("/health/caught-up", scheme="https") == "000", "the port must require a certificate"
    pod.exec(str(CHECKOUT / "sharding/packages/container/akkord-ready"))
    pod.exec("akkord", "produce", "orders", "--user=admin", "--password-file=/run/secrets/akkord-admin/password", input="one\n")

    # As through the NodePort, which kube-proxy would forward to this port.
    settings = {"security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "admin", "sasl.password": "for-tests",
                "ssl.ca.location": certificate, "ssl.certificate.location": certificate, "ssl.key.location": key}
    listing = run("kcat", "-L", "-J", "-m", "60", "-b", f"safe-0.{pod.domain}:9094", *[f"-X{name}={value}" for name, value in settings.items()])
    ports = [cluster.get(f"{CORE}/services/safe-{number}-external")["spec"]["ports"][0]["nodePort"] for number in range(nodes)]
    assert sorted(broker["name"] for broker in json.loads(listing.stdout)["brokers"]) == [f"{MACHINE}:{port}" for port in ports], listing

    monitor = cluster.get(f"{monitors}/safe")["spec"]
    selector = ",".join(f"{name}={value}" for name, value in monitor["selector"]["matchLabels"].items())
    assert [one["metadata"]["name"] for one in cluster.get(f"{CORE}/services?labelSelector={selector}")["items"]] == ["safe-nodes"]
    endpoint = monitor["endpoints"][0]
    run("curl", "--fail", "--cacert", certificate, "--cert", certificate, "--key", key, "--user", "admin:for-tests",
        f"{endpoint['scheme']}://{endpoint['tlsConfig']['serverName']}:8080{endpoint['path']}")
    uninstall(cluster, "safe")


def secured_three(cluster):
    secured(cluster, nodes=3)


class Writer(threading.Thread):
    """Writes with acks=all and without retries, and counts the outcomes."""

    def __init__(self, servers):
        super().__init__(daemon=True)
        self.servers, self.outcomes = servers, collections.Counter()
        self.start()

    def run(self):
        from confluent_kafka import Producer
        producer = Producer({"bootstrap.servers": self.servers, "acks": "all", "retries": 0, "log_level": 0, "message.timeout.ms": 20000,
                             "reconnect.backoff.max.ms": 500, "topic.metadata.refresh.interval.ms": 1000})
        for number in range(sys.maxsize):
            producer.produce("orders", b"x" * 100, partition=number % 3,
                             on_delivery=lambda error, _: self.outcomes.update([error.name() if error else "written"]))
            producer.poll(0)
            time.sleep(0.05)


def rolling(cluster):
    """An eviction, a replica that cannot catch up, an upgrade and a further eviction overlap, and no write is refused."""
    pods = ["akkord-0", "akkord-1", "akkord-2"]
    cluster.helm("install", "akkord", CHART, "--set", "trustedNetwork=true")
    ready(cluster, *pods)
    first = dict(cluster.pods)
    first["akkord-1"].exec("akkord", "topic", "create", "orders", "--partitions", "3")
    writer = Writer(",".join(f"{name}.{first[name].domain}" for name in pods))
    eventually("records are written", lambda: writer.outcomes["written"] > 10)

    cluster.without_replication.add("akkord-0")
    eventually("akkord-0 is evicted", lambda: cluster.evict("akkord-0") == 201)
    eventually("it returns, and /health/ready says so",
               lambda: cluster.pods["akkord-0"] is not first["akkord-0"] and cluster.pods["akkord-0"].status_of("/health/ready") == "200")
    behind = cluster.pods["akkord-0"]
    assert behind.status_of("/health/caught-up") == "503"
    assert cluster.evict("akkord-1") == 429
    assert first["akkord-1"].exec("akkord", "cluster", "can-stop", "2", check=False).returncode == 1

    cluster.helm("upgrade", "akkord", CHART, "--set", "trustedNetwork=true,podAnnotations.version=two")
    eventually("the controller deletes akkord-2 though akkord-0 is not ready", first["akkord-2"].deleted.is_set)
    written = writer.outcomes["written"]
    eventually("writes go on for more than a round of the preStop hook",
               lambda: writer.outcomes["written"] > written + 300 or first["akkord-2"].terminated and writer.outcomes["NOT_ENOUGH_REPLICAS"])
    assert not first["akkord-2"].terminated, writer.outcomes

    cluster.without_replication.clear()
    behind.block_replication("del")
    eventually("akkord-0 is evicted in the middle of the upgrade", lambda: cluster.evict("akkord-0") == 201)
    first["akkord-0"] = behind
    eventually("all pods are replaced and ready", lambda: all(cluster.pods[name] is not first[name] and cluster.pods[name].ready for name in pods), 300)
    written = writer.outcomes["written"]
    eventually("records are written", lambda: writer.outcomes["written"] > written + 10)
    print(dict(writer.outcomes))
    # A client with retries follows a change of leader unnoticed.
    assert set(writer.outcomes) <= {"written", "NOT_LEADER_FOR_PARTITION", "_TRANSPORT"}, writer.outcomes
    uninstall(cluster, "akkord")


def main(folder, *scenarios):
    if os.getpid() != 1:
        environment = {"PATH": os.environ["PATH"], "HOME": folder, "PYTHONDONTWRITEBYTECODE": "1"}
        environment.update({name: os.environ[name] for name in ["JAVA_HOME", "CHART_VALUES"] if name in os.environ})
        os.execvpe("unshare", ["unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child", sys.executable, *sys.argv], environment)
    assert [link["ifname"] for link in json.loads(run("ip", "-json", "link", "show", "up").stdout) if link] == [], "needs a network of its own"
    cluster = Cluster(Path(folder).resolve(), CHECKOUT)
    try:
        for scenario in scenarios:
            {one.__name__: one for one in [storage, customised, names, generated, secured, secured_three, rolling]}[scenario](cluster)
            print("passed:", scenario, flush=True)
    except BaseException:
        for name in cluster.pods:
            print(f"--- {name}\n" + run("tail", "-n", "20", cluster.folder / f"{name}.log", check=False).stdout, flush=True)
        raise


if __name__ == "__main__":
    main(*sys.argv[1:])
