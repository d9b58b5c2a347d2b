import CRE2

extension ArraySlice<UInt8> {
    /// Whether `part` occurs in these bytes.
    ///
    /// - Complexity: O(n + m)
    public func includes(_ part: ArraySlice<UInt8>) -> Bool {
        unsafe withUnsafeBytes { whole in
            unsafe part.withUnsafeBytes { unsafe cre2_includes(whole.baseAddress, whole.count, $0.baseAddress, $0.count) }
        }
    }
}
