/**
 * The secure channels of libp2p: Noise (docs/protocol/noise.md) and TLS 1.3 (docs/protocol/tls.md). The TLS handshake, which QUIC
 * also uses, is in the subpackage {@code handshake}. Both channels take all their randomness from the environment, so the same seed produces the same bytes.
 *
 * <p>The Noise states:
 *
 * <pre>
 *              initiator                                        responder
 *
 *      NEW                                              NEW
 *       | Begin: e ------------------ 1 ---------.       | Begin
 *       v                                         \      v
 *   MESSAGE_2                                      '&gt; MESSAGE_1
 *       |  .--------- 2 ------- e, ee, s, es, payload -- |
 *       v &lt;'                                              v
 *   verify signature, peer id                        MESSAGE_3
 *       | s, se, payload ------------ 3 ---------.       |
 *       v                                         '&gt;  verify signature, peer id
 *   Ready, TRANSPORT                                     v
 *       |                                       Ready, TRANSPORT
 *       |  &lt;---- u16 length, ciphertext, tag ----&gt;       |
 *       v                                                v
 *      End, once the remote peer has closed between two frames
 *
 *   in any state, a Fail leads to FAILED, which ignores all input
 * </pre>
 *
 * <p>The TLS states, with encrypted messages in brackets:
 *
 * <pre>
 *               client                                            server
 *
 *       | Begin: ClientHello ---------------------------.         | Begin
 *       v                                                \        v
 *   SERVER_HELLO                                          '&gt; CLIENT_HELLO
 *       |  .------------ ServerHello [EncryptedExtensions, ------ |
 *       v &lt;'  CertificateRequest, Certificate, CertificateVerify, Finished]
 *   verify certificate, peer id                              CERTIFICATE
 *       | [Certificate, CertificateVerify, Finished] ---.         |
 *       v                                                '&gt;  verify certificate, peer id
 *   Ready, TRANSPORT                                              v
 *       |  &lt;---------------- [records] -----------------&gt;   Ready, TRANSPORT
 *       v                                                         v
 *      End, once the remote peer has sent close_notify
 *
 *   TlsClient, TlsServer               the messages of each role
 *   TlsHandshake                       the shared steps: transcript, certificates, Finished
 *   TlsRecordReader, TlsRecordWriter   the record layer
 * </pre>
 */
@NullMarked
package dev.starling.internal.libp2p.security;

import org.jspecify.annotations.NullMarked;
