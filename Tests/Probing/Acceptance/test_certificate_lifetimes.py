"""Certificates warn by their lifetime, and the warning says whose certificate it is about."""

# Which expiry an alert uses:
# - If there are several valid chains, the alert uses the one that expires last.
#
# When the warning ends after a renewal:
# - During a renewal, the servers behind one address may show the old and the new certificate in turn. The warning then ends between ten
#   minutes and a day after the old certificate was last seen, depending on the probe interval.
#
# When the warning begins, for a certificate that is valid for less than 56 days:
# - For a CA, the warning begins when an eighth is left.

import http.server
import json
import ssl
import subprocess

from alertmanagers import Alertmanager, Webhook
from generated_pki import Party
from programs import eventually, serve


class Site(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(302 if self.server.location else 200)
        self.send_header("Location", self.server.location)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *words):
        pass


def test_a_short_lived_certificate_warns_in_its_last_quarter(cleanup, start_cluster, tmp_path):
    root, middle, leaf = Party("root"), Party("middle"), Party("leaf")
    (tmp_path / "root.pem").write_bytes(root.issue(root))
    lasting, expiring = root.issue(middle), root.issue(middle, 10, age=300)

    def site(age, days, chain=(lasting,), location=""):
        (tmp_path / "site.pem").write_bytes(leaf.serve(middle.issue(leaf, days, name="a.test", age=age), *chain))
        context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), http.server.ThreadingHTTPServer(("127.0.0.1", 0), Site)
        context.load_cert_chain(tmp_path / "site.pem")
        server.socket, server.location = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False), location
        return f"https://127.0.0.1:{serve(cleanup, server).server_port}"

    login = site(80, 10)
    sites = {"fresh": site(4, 2), "set": site(4, 3), "late": site(5, 1), "long": site(75, 15), "ca": site(1, 5, [expiring]),
             "renewed-ca": site(1, 5, [expiring, lasting]), "shop": site(1, 5, location=login),
             "weekly-ca": site(1, 5, [root.issue(middle, 1, age=6)]), "overdue-ca": site(1, 5, [root.issue(middle, 3, age=25)])}
    labels = {"set": {"quorum_certificate_within": "14d"}}
    (tmp_path / "t.json").write_text(json.dumps([{"targets": [url], "labels": {"member": name, **labels.get(name, {})}}
                                                 for name, url in sites.items()]))
    (tmp_path / "fresh.pem").write_bytes(root.issue(leaf, 2, name="a.test", age=4))
    (tmp_path / "late.pem").write_bytes(root.issue(leaf, 3, name="a.test", age=10))
    alertmanager = Alertmanager(cleanup, tmp_path / "alertmanager", Webhook(cleanup))
    node = start_cluster("--watch.file=t.json", "--watch.interval=1s", "--watch.follow-redirects", "--alert.warnings", "--alert.for=0s",
                         f"--alert.alertmanager={alertmanager.url}", "--setup.certificate=fresh.pem", "--setup.certificate=late.pem",
                         names="a", launcher=lambda _: ["env", "SSL_CERT_FILE=root.pem"])
    node.wait_for(dict.fromkeys(sites, "up"))

    def check():
        assert sorted(alert["annotations"]["summary"] for alert in alertmanager.alerts("QuorumServerCertificateEnds")) == [
            "A CA certificate of ca expires in 10 days", "A CA certificate of overdue-ca expires in 3 days",
            f"The certificate of {login[8:]}, to which shop redirects, expires in 10 days",
            "The certificate of late expires in 24 hours", "The certificate of set expires in 3 days"]
        assert f"the certificate of {login[8:]}, after a redirect" in node.run("watch", "show", "shop").stdout
        status = node.get("/api/v1/status")
        assert "late.pem" in status and "fresh.pem" not in status
    eventually(check, 60)


def test_a_ca_file_without_the_root_is_refused_for_that_reason(binary, tmp_path):
    signer = ""
    for name in ["root", "middle", "a"]:
        extension = "subjectAltName=URI:quorum://default/node/a" if name == "a" else "basicConstraints=critical,CA:true"
        subprocess.run(f"openssl req -x509 -config /dev/null -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout {name}.key "
                       f"-out {name}.pem -subj /CN={name} -addext {extension} {signer}".split(),
                       cwd=tmp_path, check=True, capture_output=True)
        signer = f"-CA {name}.pem -CAkey {name}.key"

    def check(*names):
        (tmp_path / "ca.pem").write_text("".join((tmp_path / f"{name}.pem").read_text() for name in names))
        flags = "--cluster.member=a --cluster.tls-certificate=a.pem --cluster.tls-key=a.key --cluster.tls-authority=ca.pem"
        return subprocess.run([binary, "check-config", *flags.split()], cwd=tmp_path, capture_output=True, text=True)
    assert "has only an intermediate CA. Add the root CA" in check("middle").stderr
    assert check("middle", "root").returncode == 0
