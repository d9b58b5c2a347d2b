import ClusterHarness
import Foundation

/// nginx, with RSA 2048 and a body of three bytes, or 2 kB of JSON below `/health/`.
struct WebServer {
    static let (httpPort, httpsPort) = (8_080, 8_443)
    static let (http, https) = ("http://127.0.0.1:\(httpPort)", "https://127.0.0.1:\(httpsPort)")

    private static let health: String =
        #"{"checks":["#
        + (10..<40).map { #"{"name":"service-\#($0)","status":"UP","seconds":0.0\#($0),"cached":true}"# }.joined(separator: ",")
        + #"],"status":"UP","queue":3}"#

    private let folder: String

    /// The system's CAs and that of this server.
    var caFile: String { "\(folder)/bundle.pem" }

    init(folder: String) { self.folder = folder }

    func start(on stage: Stage) throws {
        let script = """
            cd "$0"
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.pem
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=web -keyout web.key -out web.pem -CA ca.pem -CAkey ca.key \
                -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:false
            cat /etc/ssl/certs/ca-certificates.crt ca.pem >"$1"
            """
        try SystemCommand.run(["sh", "-ec", script, folder, caFile])
        try Data(configuration.utf8).write(to: URL(filePath: "\(folder)/nginx.conf"))
        // Single processes, because workers would outlive a master that is killed.
        for _ in 0..<ProcessInfo.processInfo.activeProcessorCount {
            _ = try stage.start("/usr/bin/prlimit", ["--nofile=16384", "nginx", "-p", folder, "-c", "nginx.conf"])
        }
    }

    private var configuration: String {
        """
        daemon off;
        master_process off;
        pid nginx.pid;
        events { worker_connections 16000; }
        http {
            access_log off;
            client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
            server {
                listen \(Self.httpPort) reuseport backlog=4096;
                listen \(Self.httpsPort) ssl reuseport backlog=4096;
                ssl_protocols TLSv1.2 TLSv1.3;
                ssl_certificate web.pem;
                ssl_certificate_key web.key;
                location / { return 200 "ok\\n"; }
                location /health/ { return 200 '\(Self.health)'; }
            }
        }
        """
    }
}
