"""The commands of docs/kubernetes.md on real kubelets, for `make test-kubernetes`. Each test installs anew."""

# Other names for the objects:
# - kustomize's `namePrefix` does not work, because the nodes' command line names the pods and the Service. Use another namespace instead.

import json
import os
import re
import shutil
import subprocess
import time

from installation import (
    BACKUP,
    DEAD,
    FIRST,
    KUBECTL,
    SECOND,
    SURVIVOR,
    TAG,
    THIRD,
    blocks,
    containers,
    give_up,
    install,
    pod,
    put_into_maintenance,
)
from programs import ROOT, eventually

pytest_plugins = ["kubernetes_fixtures"]


def add_300_kib_to_the_list(site):
    with open(site.manifests / "targets.yml", "a") as file:
        file.write("\n" + ("#" * 99 + "\n") * 3072)


def test_the_first_steps_edits_and_renewals_need_no_restart(site):
    site.install()
    site.wait_until_whole({"kubernetes.default.svc:443": "up"})
    assert "quorum-exporter-2" in site.follow("Kubernetes", 3)
    assert len({site.worker(number) for number in range(3)}) == 3
    before = containers(site)

    site.list_targets(FIRST)
    add_300_kib_to_the_list(site)
    site.apply()
    site.wait_until_whole({FIRST: "up"})
    assert "ok: member quorum-exporter-0 of production" in site.follow("Changing targets and modules", 1)
    site.edit("blackbox.yml", "prober: tcp", "prober: [tcp")
    site.apply()
    assert "blackbox.yml" in eventually(lambda: site.follow("Changing targets and modules", 1, status=2), pause=2)
    site.edit("blackbox.yml", "prober: [tcp", "prober: tcp")
    site.apply()

    site.follow("Certificates")
    site.follow("Certificates")
    for number in range(3):
        serial = site.run(f"openssl x509 -noout -serial -in certificates/{pod(number)}.pem")
        address = site.pods()[pod(number)]["status"]["podIP"]
        eventually(lambda address=address, serial=serial: site.run(
            f"(openssl s_client -connect {address}:10311 || true) </dev/null 2>/dev/null | openssl x509 -noout -serial | grep -x {serial}"),
            pause=2)
    site.wait_until_whole({FIRST: "up"})
    assert containers(site) == before


def test_a_drain_does_not_page_and_the_pods_return_from_a_power_cut_without_the_registry(site, kubernetes):
    identity = install(site)
    worker, other = site.worker(2), site.worker(1)
    site.run(blocks("Draining a worker")[0].replace("WORKER", worker))
    drained = time.monotonic()
    kubernetes.cut(worker)
    assert "disruption budget" in site.run(f"kubectl drain {other} --ignore-daemonsets --timeout 3s", status=1)
    site.run(f"kubectl uncordon {other}")
    # Twice the time after which a crash pages.
    time.sleep(max(0, drained + 60 - time.monotonic()))
    (waiting,) = site.metrics("quorum_page_waiting")
    assert f'member="{pod(2)}"' in waiting and 'reason="stopped"' in waiting
    assert [series for series in site.metrics("quorum_alert_due") if "QuorumNodeDown" in series] == []
    kubernetes.boot(worker)
    site.run(f"kubectl uncordon {worker}")
    site.wait_until_whole({FIRST: "up"})

    put_into_maintenance(site, FIRST)
    workers = sorted(kubernetes.workers)
    kubernetes.cut(*workers)
    kubernetes.run("cluster stop registry")
    try:
        kubernetes.boot(*workers)
        assert site.wait_until_whole({FIRST: "maintenance"}) == identity
    finally:
        kubernetes.run("cluster start registry")


def test_a_pod_with_a_damaged_or_emptied_volume_or_a_dead_worker_joins_again(site, kubernetes):
    identity = install(site)
    site.damage(2)
    eventually(lambda: site.run(f"{KUBECTL} logs {pod(2)} | grep 'damaged, not used'"), pause=2)
    site.follow("A lost or damaged volume")
    assert site.wait_until_whole({FIRST: "up"}) == identity

    # The pod that bootstraps must not do so again.
    site.run(f"{KUBECTL} delete pvc/data-{pod(0)} pod/{pod(0)}")
    eventually(lambda: site.status(0), pause=2)
    site.run(blocks("A lost or damaged volume")[0].replace(pod(0), pod(1)).replace(pod(2), pod(0)))
    assert site.wait_until_whole({FIRST: "up"}) == identity

    worker = site.worker(2)
    kubernetes.cut(worker)
    site.run(f"kubectl delete node {worker}")
    kubernetes.boot("w4")
    site.follow("A lost or damaged volume")
    assert site.wait_until_whole({FIRST: "up"}) == identity


def test_an_installation_of_the_former_release_is_upgraded(site, kubernetes, binary):
    def page():
        due = [series for series in site.metrics("quorum_alert_due") if f'member="{DEAD}"' in series]
        assert len(due) == 1
        return re.sub(r',?quorum_\w+="[^"]*"', "", due[0])
    kubernetes.push("former", os.environ["FORMER_BINARY"])
    site.edit("kustomization.yaml", f"newTag: {TAG}", "newTag: former")
    site.list_targets(FIRST, DEAD)
    site.install()
    site.wait_until_whole({FIRST: "up", DEAD: "down"})
    put_into_maintenance(site, FIRST)
    targets = {FIRST: "maintenance", DEAD: "down"}
    identity, claims, labels = site.wait_until_whole(targets), site.identities("pvc"), eventually(page, pause=2)

    site.edit("kustomization.yaml", "newTag: former", f"newTag: {TAG}")
    add_300_kib_to_the_list(site)
    assert re.findall("Replacing (.*)", site.follow("Updating")) == list(map(pod, range(3)))
    assert site.wait_until_whole(targets) == identity and site.identities("pvc") == claims and eventually(page, pause=2) == labels
    version = subprocess.check_output([binary, "--version"], text=True)
    assert [site.execute(number, "--version") for number in range(3)] == [version] * 3
    assert "Replacing" not in site.follow("Updating")
    site.follow("Certificates")


def test_a_backup_is_restored_while_two_workers_are_dead(site, kubernetes):
    def everything():
        return site.identities("pvc"), site.get("statefulset quorum-exporter")["metadata"]["generation"], containers(site)[pod(1)]
    identity = install(site)
    put_into_maintenance(site, FIRST)
    site.wait_until_whole({FIRST: "maintenance"})
    site.follow("Backup")
    site.list_targets(FIRST, SECOND)
    site.apply()
    site.wait_until_whole({FIRST: "maintenance", SECOND: "up"})
    before = everything()
    assert "reports a leader" in site.run(BACKUP, status=1, answer="y\n")

    dead = sorted([site.worker(0), site.worker(2)])
    kubernetes.cut(*dead)
    site.wait_without_leader(1)
    # For most of a minute, Kubernetes still calls the workers ready.
    assert "must be off" in site.run(BACKUP, status=1, answer="y\n")
    site.run(f"kubectl wait --for condition=Ready=Unknown node {' '.join(dead)} --timeout 5m")
    refusal = site.run(BACKUP, status=1, answer="y\n")
    assert "must be off" in refusal and everything() == before
    (command,) = re.findall(r"(?m)^    (kubectl .*)", refusal)
    assert command == f"kubectl --context test delete node {' '.join(dead)}"
    site.run(command)

    backup = (site.directory / "quorum.backup").read_bytes()
    (site.directory / "half").write_bytes(backup[:len(backup) // 2])
    assert "half cannot be restored" in site.run(BACKUP.replace("quorum.backup", "half"), status=1, answer="y\n")
    assert f"{pod(2)} has no store that can be read" in site.run(SURVIVOR.replace(pod(1), pod(2)), status=1, answer="y\n")
    question = site.run(BACKUP, status=1, answer="n\n")
    assert re.search(r"The backup is .* old", question) and re.search(rf"store of {pod(1)} is .* old", question)
    assert f"store of {pod(0)} cannot be reached" in question and f"Warning: the store of {pod(1)} is newer" in question
    assert re.findall(r"(?m)^    data-(.*)", question) == [f"{pod(0)} (not saved)", pod(1), f"{pod(2)} (not saved)"]
    # The Nodes are gone, but the script cannot know that, or the volumes belong to a zone.
    for lines in ['[[ $* != *" node"[s/]* ]] || set -- --as nobody "$@"',
                  'if [[ $* = *" persistentvolume/"* ]]; then kubectl "$@" | sed s,kubernetes.io/hostname,example.com/zone,; exit; fi']:
        with site.wrapped_kubectl(lines):
            assert re.findall(r"The store of (\S+) may be intact", site.run(BACKUP, status=1, answer="y\n")) == [pod(0), pod(2)]
    assert everything() == before

    # One worker is left, so only the first pod can run, and it monitors alone.
    site.interrupt(BACKUP, f"Waiting for {pod(1)}")
    waiting = site.run(f"PATIENCE=15 {BACKUP}", status=1)
    assert "Continuing" in waiting and "didn't match pod anti-affinity" in waiting and "is unfinished" in waiting
    assert SECOND in site.execute(0, "watch list")
    kubernetes.boot("w4", "w5")
    assert "The cluster has 3 voters" in site.run(BACKUP)
    assert site.wait_until_whole({FIRST: "maintenance", SECOND: "up"}) != identity
    assert "reports a leader" in site.run(BACKUP, status=1, answer="y\n")

    site.list_targets(SECOND, THIRD)
    site.apply()
    site.wait_until_whole({SECOND: "up", THIRD: "up"})


def test_a_survivor_that_has_restarted_is_recovered(site):
    install(site)
    put_into_maintenance(site, FIRST)
    site.wait_until_whole({FIRST: "maintenance"})
    site.damage(0)
    site.remove_disk(2)
    site.run(f"{KUBECTL} delete pod {pod(1)}")
    site.wait_without_leader(1)
    stores = site.run("PATIENCE=25 " + blocks("Recovery")[0])
    assert re.search(rf"store of {pod(1)} is .* old.*1 in maintenance", stores), stores
    assert re.search(f"{pod(0)} cannot be read: .*damaged", stores) and f"{pod(2)} cannot be reached" in stores, stores
    claims = site.identities("pvc")
    recover = give_up(site.run(f"PATIENCE=60 {SURVIVOR}", status=1, answer="y\n"), 2)
    site.interrupt(recover, "Applying the ConfigMap")
    # Too early, as a user does who corrects the list. It makes a pod 3.
    site.apply()
    eventually(lambda: site.get(f"pvc data-{pod(3)}"), pause=1)
    output = site.run(recover)
    assert "Warning" not in output and len(re.findall(r"(?m)^\S+ +voter(, leads)? +up ", output)) == 3, output
    assert [[peer["link_up"] for peer in site.status(number)["peers"]] for number in range(3)] == [[True, True]] * 3
    site.check_whole({FIRST: "maintenance"})
    assert [name for name, _ in site.identities("pvc").items() & claims.items()] == [f"data-{pod(1)}"]
    assert sorted(site.identities("pvc")) == [f"data-{pod(number)}" for number in range(3)]


def test_a_backup_replaces_the_empty_cluster_that_follows_the_loss_of_all_volumes(site):
    install(site)
    put_into_maintenance(site, FIRST)
    site.wait_until_whole({FIRST: "maintenance"})
    site.follow("Backup")
    site.run(f"{KUBECTL} delete pvc,pods --all")
    site.wait_until_whole({FIRST: "up"})
    (command,) = re.findall(r"(?m)^    (kubectl .*)", site.run(BACKUP, status=1, answer="y\n"))
    site.run(command)

    site.edit("base/statefulset.yaml", "name=production", "name=staging")
    site.edit("base/statefulset.yaml", "replicas: 3", "replicas: 0")
    site.apply()
    assert "belongs to the cluster production" in site.run(BACKUP, status=1, answer="y\n")
    site.edit("base/statefulset.yaml", "name=staging", "name=production")
    site.edit("base/statefulset.yaml", "replicas: 0", "replicas: 0\n  persistentVolumeClaimRetentionPolicy: {whenScaled: Delete}")
    site.run(f"{KUBECTL} wait --for delete pods --selector app.kubernetes.io/name=quorum-exporter --timeout 2m")
    site.apply()
    assert "would delete their volumes" in site.run(BACKUP, status=1, answer="y\n")
    site.edit("base/statefulset.yaml", "whenScaled: Delete", "whenScaled: Retain")
    site.apply()

    output = site.run(BACKUP.strip() + " --yes")
    assert "belongs to another cluster" in output and "3 of the 3 stores are intact" in output
    site.wait_until_whole({FIRST: "maintenance"})


def test_five_nodes_are_recovered_from_the_last_pod_and_from_a_backup(site, kubernetes):
    kubernetes.have_workers(5)
    install(site)
    issue, line, shrink = blocks("Five nodes")
    site.run(issue)
    site.follow("Certificates")
    site.edit("kustomization.yaml", "namespace: quorum\n", f"namespace: quorum\n{line}")
    site.apply()
    site.wait_until_whole({FIRST: "up"}, replicas=5)
    site.follow("Backup")
    put_into_maintenance(site, FIRST)
    site.wait_until_whole({FIRST: "maintenance"}, replicas=5)

    site.damage(0, 1, 2)
    site.wait_without_leader(4)
    recover = SURVIVOR.replace(pod(1), pod(4))
    # Each run is killed a step later than the one before.
    for step in ["Recovering the store", f"data-{pod(1)}.* deleted", f"Waiting for {pod(4)}", f"Adding {pod(2)}", f"Waiting for {pod(0)}"]:
        site.interrupt(recover, step)
    assert f"To continue it, run this script with --survivor {pod(4)}" in site.run(BACKUP, status=1, answer="y\n")
    assert "The cluster has 5 voters" in site.run(recover)
    site.check_whole({FIRST: "maintenance"}, replicas=5)

    # With empty volumes, and while the other two are away, the first three pods bootstrap a cluster of their own.
    stop = (f"{KUBECTL} scale statefulset quorum-exporter --replicas 0\n"
            f"{KUBECTL} wait --for delete pods --selector app.kubernetes.io/name=quorum-exporter --timeout 2m")
    site.run(stop)
    site.run(f"{KUBECTL} delete " + " ".join(f"pvc/data-{pod(number)}" for number in range(3)))
    site.run(f"{KUBECTL} scale statefulset quorum-exporter --replicas 3")
    site.wait_until_whole({FIRST: "up"})
    refusal = site.run(recover, status=1, answer="y\n")
    assert "reports a leader, but some stores belong to another cluster" in refusal and "needs no recovery" not in refusal
    site.run(stop)
    question = site.run(recover, status=1, answer="n\n")
    assert "belong to different clusters" in question and f"--survivor {pod(0)}" not in question
    assert re.findall("Warning: the store of (.*) is newer", site.run(BACKUP, answer="y\n")) == list(map(pod, range(5)))
    identity = site.wait_until_whole({FIRST: "up"}, replicas=5)

    site.edit("kustomization.yaml", line, "")
    site.run(shrink)
    assert site.wait_until_whole({FIRST: "up"}) == identity and len(site.identities("pvc")) == 3


def schemaless_definition(kind):
    plural, schema = kind.lower() + "s", {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return json.dumps({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.monitoring.coreos.com"},
        "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": kind, "plural": plural},
                 "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})


def test_the_monitoring_option_selects_the_service_and_has_all_rules(site, tmp_path):
    if definitions := os.environ.get("OPERATOR_CRDS"):
        shutil.copy(definitions, tmp_path / "definitions")
    else:
        (tmp_path / "definitions").write_text("\n".join(map(schemaless_definition, ["ServiceMonitor", "PrometheusRule"])))
    site.run("kubectl create --filename definitions; kubectl wait --for condition=Established crd --all")
    site.edit("kustomization.yaml", "# - monitoring", "- monitoring")
    site.install()

    monitor = site.get("servicemonitor quorum-exporter")["spec"]
    (service,) = site.get("services --selector " + ",".join(map("=".join, monitor["selector"]["matchLabels"].items())))["items"]
    assert {port["name"]: port["port"] for port in service["spec"]["ports"]}[monitor["endpoints"][0]["port"]] == 10310
    (tmp_path / "quorum.rules.yml").write_text(json.dumps(site.get("prometheusrule quorum-exporter")["spec"]))
    stored, original = (subprocess.check_output(["promtool", "check", "rules", "quorum.rules.yml"], cwd=path)
                        for path in [tmp_path, ROOT / "rules"])
    assert stored == original
