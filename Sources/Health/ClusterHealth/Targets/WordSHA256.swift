/// SHA-256 of a sequence of big-endian 64-bit words. It is implemented here because a pure module cannot import a crypto library.
///
/// Source: FIPS 180-4, §6.2.
package struct WordSHA256 {
    private var state: [UInt32] = [0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab, 0x5be0_cd19]
    /// The block that is being filled, and room for the rest of its message schedule.
    private var schedule: [UInt32] = Array(repeating: 0, count: 64)
    private var words: Int = 0

    private static let constants: [UInt32] = [
        0x428a_2f98, 0x7137_4491, 0xb5c0_fbcf, 0xe9b5_dba5, 0x3956_c25b, 0x59f1_11f1, 0x923f_82a4, 0xab1c_5ed5,
        0xd807_aa98, 0x1283_5b01, 0x2431_85be, 0x550c_7dc3, 0x72be_5d74, 0x80de_b1fe, 0x9bdc_06a7, 0xc19b_f174,
        0xe49b_69c1, 0xefbe_4786, 0x0fc1_9dc6, 0x240c_a1cc, 0x2de9_2c6f, 0x4a74_84aa, 0x5cb0_a9dc, 0x76f9_88da,
        0x983e_5152, 0xa831_c66d, 0xb003_27c8, 0xbf59_7fc7, 0xc6e0_0bf3, 0xd5a7_9147, 0x06ca_6351, 0x1429_2967,
        0x27b7_0a85, 0x2e1b_2138, 0x4d2c_6dfc, 0x5338_0d13, 0x650a_7354, 0x766a_0abb, 0x81c2_c92e, 0x9272_2c85,
        0xa2bf_e8a1, 0xa81a_664b, 0xc24b_8b70, 0xc76c_51a3, 0xd192_e819, 0xd699_0624, 0xf40e_3585, 0x106a_a070,
        0x19a4_c116, 0x1e37_6c08, 0x2748_774c, 0x34b0_bcb5, 0x391c_0cb3, 0x4ed8_aa4a, 0x5b9c_ca4f, 0x682e_6ff3,
        0x748f_82ee, 0x78a5_636f, 0x84c8_7814, 0x8cc7_0208, 0x90be_fffa, 0xa450_6ceb, 0xbef9_a3f7, 0xc671_78f2,
    ]

    package init() {}

    package mutating func add(_ word: UInt64) {
        let place: Int = 2 * (words & 7)
        schedule[place] = UInt32(truncatingIfNeeded: word &>> 32)
        schedule[place + 1] = UInt32(truncatingIfNeeded: word)
        words += 1
        if words & 7 == 0 { compress() }
    }

    /// The 32-byte hash of the words added so far.
    package var value: [UInt8] {
        var padded: WordSHA256 = self
        padded.add(1 << 63)
        while padded.words & 7 != 7 { padded.add(0) }
        padded.add(UInt64(words) * 64)
        return padded.state.flatMap { word in [24, 16, 8, 0].map { (shift: UInt32) in UInt8(truncatingIfNeeded: word &>> shift) } }
    }

    private mutating func compress() {
        let constants: [UInt32] = Self.constants
        var a = state[0]
        var b = state[1]
        var c = state[2]
        var d = state[3]
        var e = state[4]
        var f = state[5]
        var g = state[6]
        var h = state[7]
        var step: Int = 0
        while step < 64 {
            if step >= 16 {
                let far: UInt32 = schedule[step - 15]
                let near: UInt32 = schedule[step - 2]
                let sigma0: UInt32 = far.rotated(7) ^ far.rotated(18) ^ (far &>> 3)
                let sigma1: UInt32 = near.rotated(17) ^ near.rotated(19) ^ (near &>> 10)
                schedule[step] = schedule[step - 16] &+ sigma0 &+ schedule[step - 7] &+ sigma1
            }
            let sum0: UInt32 = a.rotated(2) ^ a.rotated(13) ^ a.rotated(22)
            let sum1: UInt32 = e.rotated(6) ^ e.rotated(11) ^ e.rotated(25)
            let choice: UInt32 = g ^ (e & (f ^ g))
            let majority: UInt32 = (a & b) | (c & (a | b))
            let first: UInt32 = h &+ sum1 &+ choice &+ constants[step] &+ schedule[step]
            h = g
            g = f
            f = e
            e = d &+ first
            d = c
            c = b
            b = a
            a = first &+ sum0 &+ majority
            step += 1
        }
        state[0] &+= a
        state[1] &+= b
        state[2] &+= c
        state[3] &+= d
        state[4] &+= e
        state[5] &+= f
        state[6] &+= g
        state[7] &+= h
    }
}

extension UInt32 {
    fileprivate func rotated(_ bits: UInt32) -> UInt32 { (self &>> bits) | (self &<< (32 &- bits)) }
}
